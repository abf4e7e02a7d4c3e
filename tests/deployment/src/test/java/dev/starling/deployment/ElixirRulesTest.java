package dev.starling.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElixirRulesTest {
  @ParameterizedTest
  @CsvSource({
    "0, 1 a works lock 1 1; 2 b works lock 1 2; 3 a works shard0 1 1",
    "1, 1 a works lock 1 9; 2 b works lock 2 1; 3 a works lock 1 9",
    "1, 1 a works lock 1 1; 2 b works lock 1 1",
    "0, 1 - signal STOP a; 2 b works lock 1 2; 3 - signal CONT a; 4 a works lock 1 1",
    "1, 1 - signal STOP a; 2 b works lock 1 2; 3 - signal CONT a; 6 a works lock 1 1",
    "1, 1 - step CUT_JVM; 2 a hears; 20 a hears",
    "0, 1 - step CUT_APP; 2 a hears; 20 a hears",
    "1, 1 a absent counter",
    "1, 1 - ended a code 1",
    "0, 1 - signal TERM a; 2 - ended a code 0",
    "1, 1 - gave-up a is deaf",
    "1, 1 - step ROLL_JVMS; 2 a works singleton 1 1; 15 b works singleton 1 2; 16 - calm",
    "0, 1 - step KILL_APP; 2 a works singleton 1 1; 15 b works singleton 1 2; 16 - calm"
  })
  void eachRuleFindsItsViolation(int violations, String history) {
    var events = (history + ";99 - end").replace(';', '\n').lines().map(Event::parse).toList();
    assertEquals(violations, ElixirRules.judge(events).violations().size());
  }
}
