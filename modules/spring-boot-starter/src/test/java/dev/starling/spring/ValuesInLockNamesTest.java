package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Value;
import dev.starling.spring.internal.locks.KeyExpression;
import dev.starling.spring.internal.support.KeyNames;
import dev.starling.swarm.SharedMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** Instances of different releases must give a lock the same name. */
class ValuesInLockNamesTest {
  record Order(Value id) {}

  @Test
  void aKeyHasItsValuesInTheFormOfARecord() {
    Order order = new Order(Value.map(Map.of("n", Value.list(Value.of(1), Value.NULL))));
    assertEquals(
        "Order[id=Dictionary[entries={Text[value=n]=Sequence[elements=[Int[value=1], Null[]]]}]]",
        KeyNames.ofLock(order));
    assertEquals(
        "Change[key=a, before=null, after=Text[value=b]]",
        KeyNames.ofLock(new SharedMap.Change<>("a", null, Value.of("b"))));
  }

  @Test
  void aTextThatIsNullHasAName() {
    assertEquals("Order[id=Text[value=null]]", KeyNames.ofLock(new Order(Value.of((String) null))));
  }

  @Test
  void aTuplePrintsPlainlyAfterItWasAKey() {
    assertEquals("Tuple[elements=[Int[value=1]]]", KeyNames.ofLock(Value.tuple(Value.of(1))));
    assertEquals("(1)", Value.tuple(Value.of(1)).toString());
  }

  @Test
  void aValueKeepsThatFormInATextThatTheExpressionJoins() throws NoSuchMethodException {
    var method = Object.class.getMethod("equals", Object.class);
    var key = new KeyExpression("'order-' + #p0", method, new DefaultListableBeanFactory());
    assertEquals("order-Text[value=a]", key.name(new Object[] {Value.of("a")}));
    assertEquals("order-" + Value.of("a"), key.name(new Object[] {Value.of("a")}));
  }
}
