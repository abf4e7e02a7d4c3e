package dev.starling.spring;

import dev.starling.swarm.SwarmBuilder;

/** A bean that changes the settings of the node before it starts. Overrides the properties. */
@FunctionalInterface
public interface SwarmBuilderCustomizer {
  void customize(SwarmBuilder builder);
}
