/**
 * A simulated disk in memory, with the faults of real disks.
 *
 * @see dev.starling.testkit.disk.VirtualDisk
 */
package dev.starling.testkit.disk;
