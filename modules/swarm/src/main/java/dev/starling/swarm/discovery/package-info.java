/**
 * The interface for discovery strategies. {@link java.util.ServiceLoader} finds providers on the
 * class path or module path.
 */
package dev.starling.swarm.discovery;
