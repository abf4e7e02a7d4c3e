package dev.starling.swarm;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A running process of the swarm with its tags. Immutable.
 *
 * @param node the full node name
 * @param creation distinguishes the process from others with that name, see {@link Self#creation}
 * @param tags all of its tags, sorted by key
 */
public record TaggedMember(String node, long creation, Map<String, String> tags) {
  public TaggedMember {
    tags = Collections.unmodifiableSortedMap(new TreeMap<>(tags));
  }
}
