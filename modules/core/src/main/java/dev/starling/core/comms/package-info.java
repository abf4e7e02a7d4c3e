/** Messages between nodes, as state machines. See {@code docs/internals/protocols/comms.md}. */
package dev.starling.core.comms;
