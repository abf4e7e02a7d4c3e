package dev.starling.erldist.epmd;

/**
 * One line of an EPMD's list of names.
 *
 * @param name the part of the node name before the {@code @}
 * @param port the TCP port on which the node accepts connections
 */
public record RegisteredName(String name, int port) {}
