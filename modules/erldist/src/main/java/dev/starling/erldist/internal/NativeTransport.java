package dev.starling.erldist.internal;

import io.netty.util.internal.PlatformDependent;
import io.netty.util.internal.SystemPropertyUtil;
import java.util.Set;

/** Tells how to get Netty's native transport. */
public final class NativeTransport {
  private static final Set<String> ARCHITECTURES = Set.of("x86_64", "aarch_64", "riscv64");

  private NativeTransport() {}

  /** Returns the end of a sentence that says that the transport is not available. */
  public static String cure() {
    return cure(
        PlatformDependent.normalizedOs(),
        PlatformDependent.normalizedArch(),
        SystemPropertyUtil.getBoolean("io.netty.transport.noNative", false));
  }

  static String cure(String os, String architecture, boolean isTurnedOff) {
    if (!os.equals("linux") || !ARCHITECTURES.contains(architecture)) {
      return "; there is none for this system, so nothing needs to be installed";
    } else if (isTurnedOff) {
      return "; to use it, remove -Dio.netty.transport.noNative";
    }
    return ("; to use it, add io.netty:netty-transport-native-epoll with the classifier linux-%1$s,"
            + " and for jlink or the module path also --add-modules io.netty.transport.epoll.linux.%1$s. If"
            + " it is there, set -Dio.netty.native.workdir to a writable folder that allows programs")
        .formatted(architecture);
  }
}
