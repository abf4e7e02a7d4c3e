package dev.starling.deployment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Hands out names, addresses and disks. */
final class Identities {
  private static final int FIRST_ADDRESS = 2;
  private static final int ADDRESSES = 250;

  private final Options options;
  private final Path directory;
  private final List<Identity> given = new ArrayList<>();
  private final List<Identity> inUse = new ArrayList<>();
  private int numbers;
  private int disks;

  Identities(Options options, Path directory) {
    this.options = options;
    this.directory = directory;
  }

  /** Returns a name and an address that have been unused for the longest time, and a new disk. */
  Identity unused() {
    int number = unusedNumber();
    return new Identity(number, number, newDisk());
  }

  /** Like {@link #unused}, but half of the time with the address of an instance that has ended. */
  Identity any(Random random) {
    Identity unused = unused();
    List<Identity> recent = given.subList(Math.max(0, given.size() - 6), given.size());
    List<Identity> free = recent.stream().filter(other -> isFree(other.address())).toList();
    int choice = random.nextInt(2 * Math.max(1, free.size()));
    if (choice >= free.size()) {
      return unused;
    }
    int address = free.get(choice).address();
    return new Identity(options.hasHostNames() ? unused.name() : address, address, unused.disk());
  }

  /** Returns the same name and disk. A host name also gets another address. */
  Identity again(Identity earlier) {
    return options.hasHostNames() ? earlier.withAddress(unusedNumber()) : earlier;
  }

  /** Returns the same name and address, with a copy of the disk. Its owner must be frozen. */
  Identity copy(Identity original) throws IOException {
    Path from = original.disk();
    Path to = newDisk();
    if (from != null && to != null) {
      try (Stream<Path> files = Files.walk(from)) {
        for (Path file : files.toList()) {
          Files.copy(file, to.resolve(from.relativize(file)));
        }
      }
    }
    return original.withDisk(to);
  }

  void take(Identity identity) {
    given.add(identity);
    inUse.add(identity);
  }

  void release(Identity identity) {
    inUse.remove(identity);
  }

  private int unusedNumber() {
    int number;
    do {
      number = FIRST_ADDRESS + numbers++ % ADDRESSES;
    } while (!isFree(number));
    return number;
  }

  private boolean isFree(int number) {
    return inUse.stream().noneMatch(other -> other.address() == number || other.name() == number);
  }

  private @Nullable Path newDisk() {
    return options.hasDisks() ? directory.resolve("disk-" + ++disks) : null;
  }
}
