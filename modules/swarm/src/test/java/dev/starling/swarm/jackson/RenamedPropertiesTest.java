package dev.starling.swarm.jackson;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.starling.core.api.Codec;
import dev.starling.core.api.Value;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Keeping unknown fields does not change what the writer reads back. */
class RenamedPropertiesTest {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record User(String name, @JsonAlias("blockedBy") @Nullable String lockedBy) {}

  public record Team(List<User> users, Map<String, User> deputies) {}

  /** Equal by its id, as entities are, and never written twice in the same way. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public static final class Entity {
    private static final AtomicLong CLOCK = new AtomicLong();

    public String id = "u";

    @JsonAlias("zone")
    public @Nullable String area;

    public long getWritten() {
      return CLOCK.incrementAndGet();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Entity entity && entity.id.equals(id);
    }

    @Override
    public int hashCode() {
      return id.hashCode();
    }
  }

  public static final class Route {
    @JsonAlias("waypoints")
    public List<String> stops = List.of();
  }

  /** Without {@code hashCode}, so each decoding orders a set of them anew. */
  public static final class Mark {
    public String text = "";
  }

  public record Line(Set<Mark> marks) {}

  public record Order(List<Line> lines) {}

  @Test
  void anOldNameDoesNotUndoANewOrderOfAList() {
    Codec<Route> codec = JacksonCodec.of(MAPPER, Route.class);
    Route route = new Route();
    route.stops = List.of("b", "a");

    Value written = codec.encodeOver(Value.from(Map.of("waypoints", List.of("a", "b"))), route);

    assertEquals(Value.from(Map.of("stops", route.stops)), written);
  }

  @Test
  void theOrderOfANestedSetCostsNoUnknownField() {
    Codec<Order> codec = JacksonCodec.of(MAPPER, Order.class);
    var marks =
        Map.of("marks", List.of(Map.of("text", "a"), Map.of("text", "b"), Map.of("text", "c")));
    Value stored = Value.from(Map.of("lines", List.of(marks), "level", 3));

    for (int i = 0; i < 100; i++) {
      assertEquals(3, codec.encodeOver(stored, codec.decode(stored)).integer("level"));
    }
  }

  private static Value oldUser(String name) {
    return Value.from(Map.of("name", name, "blockedBy", "audit", "level", 3));
  }

  @Test
  void aClearedPropertyStaysClearedAndOtherUnknownFieldsStay() {
    Codec<User> codec = JacksonCodec.of(MAPPER, User.class);
    Value expected = Value.from(Map.of("name", "u", "level", 3));
    Value stored = oldUser("u");

    for (int round = 0; round < 2; round++) {
      assertEquals(expected, codec.encodeOver(stored, new User("u", null)));
      stored = codec.encodeOver(stored, new User("u", "sales"));
      assertEquals(new User("u", "sales"), codec.decode(stored));
    }
  }

  @Test
  void theSameHoldsInListsAndMaps() {
    Codec<Team> codec = JacksonCodec.of(MAPPER, Team.class);
    Value stored =
        Value.from(
            Map.of(
                "users", List.of(oldUser("a"), oldUser("b")),
                "deputies", Map.of("day", oldUser("c")),
                "blockedBy", "nobody"));
    Team team =
        new Team(
            List.of(new User("a", null), new User("b", "audit")),
            Map.of("day", new User("c", null)));

    Value written = codec.encodeOver(stored, team);

    assertEquals(team, codec.decode(written));
    assertEquals(Value.of("nobody"), written.get("blockedBy"));
    assertEquals(3, written.get("deputies").get("day").integer("level"));
    assertEquals(3, written.get("users").asList(Value.class).get(0).integer("level"));
  }

  @Test
  void anOldNameDoesNotWinOnOtherNodesWhichReadTheKeysSorted() {
    Codec<Entity> codec = JacksonCodec.of(MAPPER, Entity.class);
    Value stored = Value.from(Map.of("id", "u", "zone", "north", "level", 3));

    for (String area : new String[] {"south", null}) {
      Entity entity = new Entity();
      entity.area = area;
      Value written = codec.encodeOver(stored, entity);
      Value received = ValueCodec.fromExactTerm(ValueCodec.toExactTerm(written));

      assertEquals(area, codec.decode(received).area);
      assertEquals(3, received.integer("level"));
    }
  }
}
