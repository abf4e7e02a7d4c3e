package dev.starling.deployment;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What an orchestrator gives to an instance. Each part may have belonged to an earlier one.
 *
 * @param name the number in the node name
 * @param address the last number of the IP address
 * @param disk the data directory, if there is one
 */
record Identity(int name, int address, @Nullable Path disk) {
  Identity withAddress(int other) {
    return new Identity(name, other, disk);
  }

  Identity withDisk(@Nullable Path other) {
    return new Identity(name, address, other);
  }
}
