package dev.starling.server.http.transport;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells which user has opened a connection on loopback, by the tables in which Linux lists each TCP
 * socket with its owner. Thread-safe; all methods block.
 */
final class LocalUsers {
  private static final Path TABLES = Path.of("/proc/self/net");

  private static final String ROOT = "0";
  private static final String LISTENING = "0A";

  /** The length of a range of user ids that leaves none out. */
  private static final String ALL_USERS = "4294967295";

  /** A socket of IPv6 that uses IPv4 has this before the address. */
  private static final String MAPPED = "0".repeat(16) + hex(new byte[] {0, 0, -1, -1});

  /** A table that changes while it is read may skip a row. */
  private static final int READS = 3;

  private record Row(String local, String remote, String state, String user, String inode) {
    static Row of(String line) {
      String[] columns = line.strip().split(" +", -1);
      return new Row(columns[1], columns[2], columns[3], columns[7], columns[9]);
    }
  }

  private final String ownUser;

  private LocalUsers(String ownUser) {
    this.ownUser = ownUser;
  }

  /** Returns null if the system cannot tell the user of this socket from others. */
  static @Nullable LocalUsers at(HttpSocket socket) {
    String own = column(socket.address());
    Row row = find(own, it -> isAt(it.local, own) && it.state.equals(LISTENING));
    return row == null || standsForOthers(row.user) ? null : new LocalUsers(row.user);
  }

  /** A user namespace shows all users that it does not map under one number, that of "nobody". */
  private static boolean standsForOthers(String user) {
    return user.equals(firstLine("/proc/sys/kernel/overflowuid", "65534"))
        && !firstLine("/proc/self/uid_map", ALL_USERS).endsWith(ALL_USERS);
  }

  private static String firstLine(String file, String ifUnreadable) {
    try {
      return Files.readAllLines(Path.of(file)).stream().findFirst().orElse("");
    } catch (IOException e) {
      return ifUnreadable; // A sandbox can hide /proc/sys, and a kernel can lack namespaces.
    }
  }

  /** Returns whether the client is root or the user of this process. */
  boolean isOwner(InetSocketAddress client, InetSocketAddress server) {
    String from = column(client);
    String to = column(server);
    Row row = find(from, it -> isAt(it.local, from) && isAt(it.remote, to));
    // A socket that its client has closed has no inode, and is listed as that of root.
    return row != null
        && !row.inode.equals("0")
        && (row.user.equals(ROOT) || row.user.equals(ownUser));
  }

  /** Splits only the lines that contain {@code part}, since a base has thousands. */
  private static @Nullable Row find(String part, Predicate<Row> wanted) {
    for (int i = 0; i < READS; i++) {
      for (String table : List.of("tcp", "tcp6")) {
        try (BufferedReader lines = Files.newBufferedReader(TABLES.resolve(table))) {
          for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.contains(part) && wanted.test(Row.of(line))) {
              return Row.of(line);
            }
          }
        } catch (IOException e) {
          // A system without IPv6 lacks one table, and other systems lack both.
        }
      }
    }
    return null;
  }

  private static boolean isAt(String column, String address) {
    return column.equals(address) || column.equals(MAPPED + address);
  }

  private static String column(InetSocketAddress address) {
    String port = HexFormat.of().withUpperCase().toHexDigits((short) address.getPort());
    return hex(address.getAddress().getAddress()) + ":" + port;
  }

  /** The tables print an address as words in the byte order of the processor. */
  private static String hex(byte[] address) {
    StringBuilder text = new StringBuilder();
    ByteBuffer words = ByteBuffer.wrap(address).order(ByteOrder.nativeOrder());
    while (words.hasRemaining()) {
      text.append(HexFormat.of().withUpperCase().toHexDigits(words.getInt()));
    }
    return text.toString();
  }
}
