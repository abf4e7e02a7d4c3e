package dev.starling.server.json;

import dev.starling.core.value.Owner;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The lease that owns an entry. Its id stays secret, since that can release the lock. */
public record OwnerJson(String lock, String token) {
  /** Returns an empty one for null, which {@link Json} leaves out. */
  public static Optional<OwnerJson> of(@Nullable Owner owner) {
    return Optional.ofNullable(owner).map(it -> new OwnerJson(it.lock(), it.token().toString()));
  }
}
