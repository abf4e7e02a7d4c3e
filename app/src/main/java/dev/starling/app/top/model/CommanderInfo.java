package dev.starling.app.top.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commander and the state of the quorum.
 *
 * @param commander null if the queried node knows none
 * @param leader the node that grants locks, also before it commands; null if there is none
 * @param have number of reachable voters; a commander needs {@code size}
 * @param safe false if two partitions could each have a commander
 * @param missing the voters that the queried node cannot reach
 */
public record CommanderInfo(
    @Nullable String commander,
    @Nullable Long term,
    @Nullable String token,
    @Nullable String leader,
    int size,
    int have,
    boolean met,
    boolean safe,
    List<String> missing) {}
