package dev.starling.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.SetTestSuiteBuilder;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.TestStringSetGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import com.google.common.collect.testing.features.SetFeature;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import junit.framework.TestResult;
import junit.framework.TestSuite;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Guava's suites for {@code ConcurrentMap} and {@code Set}, on a real node. */
class JavaViewsTest {
  private final Swarm node = RealContractTest.node("a", Ports.free()).start();
  private int collections;

  @AfterEach
  void close() {
    node.close();
  }

  private static void assertPasses(TestSuite suite, int atLeast) {
    TestResult result = new TestResult();
    suite.run(result);
    assertEquals(List.of(), Collections.list(result.errors()));
    assertEquals(List.of(), Collections.list(result.failures()));
    assertTrue(result.runCount() >= atLeast, result.runCount() + " tests");
  }

  @Test
  @Tag("slow")
  void asMapIsAConcurrentMap() {
    TestStringMapGenerator maps =
        new TestStringMapGenerator() {
          @Override
          protected Map<String, String> create(Map.Entry<String, String>[] entries) {
            Map<String, String> map =
                node.map("m" + collections++, String.class, String.class).asMap();
            for (Map.Entry<String, String> entry : entries) {
              map.put(entry.getKey(), entry.getValue());
            }
            return map;
          }
        };
    assertPasses(
        ConcurrentMapTestSuiteBuilder.using(maps)
            .named("asMap")
            .withFeatures(
                MapFeature.GENERAL_PURPOSE,
                MapFeature.ALLOWS_ANY_NULL_QUERIES,
                CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                CollectionSize.ANY)
            .createTestSuite(),
        900);
  }

  @Test
  void asSetIsASet() {
    TestStringSetGenerator sets =
        new TestStringSetGenerator() {
          @Override
          protected Set<String> create(String[] elements) {
            Set<String> set = node.set("s" + collections++, String.class).asSet();
            Collections.addAll(set, elements);
            return set;
          }
        };
    assertPasses(
        SetTestSuiteBuilder.using(sets)
            .named("asSet")
            .withFeatures(
                SetFeature.GENERAL_PURPOSE,
                CollectionFeature.ALLOWS_NULL_QUERIES,
                CollectionSize.ANY)
            .createTestSuite(),
        200);
  }

  @Test
  void iteratesAcrossPagesWhileItChanges() {
    Map<Integer, Integer> map = node.map("m", int.class, Integer.class).asMap();
    for (int i = 0; i < 200; i++) {
      map.put(i, i);
    }

    map.keySet().removeIf(key -> key % 2 == 0);
    map.replaceAll((key, value) -> 1);

    assertEquals(100, map.values().stream().mapToInt(value -> value).sum());
    assertFalse(map.containsKey((Object) "1"));
  }
}
