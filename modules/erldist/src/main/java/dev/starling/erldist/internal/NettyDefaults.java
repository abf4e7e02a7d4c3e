package dev.starling.erldist.internal;

import java.util.HexFormat;
import java.util.SplittableRandom;

/**
 * Settings of Netty that shorten the start of a node. Those of the user take precedence.
 *
 * <p>They affect all users of Netty in the JVM, so only the command line sets them.
 */
public final class NettyDefaults {
  private static final int MACHINE_BYTES = 8;

  private NettyDefaults() {}

  /** Sets the system properties that are absent. Has an effect only before Netty is used. */
  public static void apply() {
    // The flight recorder events take a quarter of the time in which a node starts.
    set("io.netty.jfr.enabled", "false");
    // Netty names its channels after the machine and the process. To find both, it lists all
    // network interfaces, and logs a warning if none has a hardware address.
    SplittableRandom random = new SplittableRandom();
    set("io.netty.machineId", machineId(random));
    set("io.netty.processId", Integer.toString(random.nextInt(Integer.MAX_VALUE)));
  }

  private static String machineId(SplittableRandom random) {
    byte[] id = new byte[MACHINE_BYTES];
    random.nextBytes(id);
    return HexFormat.ofDelimiter(":").formatHex(id);
  }

  private static void set(String property, String value) {
    System.setProperty(property, System.getProperty(property, value));
  }
}
