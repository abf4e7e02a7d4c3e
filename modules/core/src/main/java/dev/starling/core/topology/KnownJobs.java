package dev.starling.core.topology;

import dev.starling.core.api.Token;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows about the jobs of the others.
 *
 * @param command the token of the commander; null if there is none
 * @param jobs the hashes that the commander has announced with this token; null if it has not
 */
public record KnownJobs(@Nullable Token command, @Nullable List<Integer> jobs) {}
