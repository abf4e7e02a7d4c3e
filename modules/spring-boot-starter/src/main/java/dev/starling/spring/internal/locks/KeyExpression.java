package dev.starling.spring.internal.locks;

import dev.starling.spring.SwarmLock;
import dev.starling.spring.internal.support.KeyNames;
import dev.starling.spring.internal.support.ThisFlow;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.Expression;
import org.springframework.expression.ParseException;
import org.springframework.expression.common.LiteralExpression;
import org.springframework.expression.spel.ExpressionState;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.Indexer;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.Projection;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.Selection;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/**
 * The key of a {@link SwarmLock}. Spring would read an unknown variable as null, and join null or
 * the identity of an object to a text. This class refuses all three.
 */
public final class KeyExpression {
  private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();
  private static final Pattern PLAIN_NAME = Pattern.compile("[^#'\"@()+]+");

  private final Method method;
  private final BeanFactory beans;
  private final Expression expression;

  /** The index of each parameter that the key uses, by its name in the key. */
  private final Map<String, Integer> parameters = new HashMap<>();

  /** Throws an {@link IllegalArgumentException} if the text is no usable key of this method. */
  public KeyExpression(String text, Method method, BeanFactory beans) {
    this.method = method;
    this.beans = beans;
    if (text.isBlank()) {
      throw new IllegalArgumentException("its key is empty");
    }
    expression = PLAIN_NAME.matcher(text).matches() ? new LiteralExpression(text) : parse(text);
  }

  private Expression parse(String text) {
    try {
      SpelExpression parsed = new SpelExpressionParser().parseRaw(text);
      check(parsed.getAST(), true);
      return parsed;
    } catch (ParseException e) {
      throw new IllegalArgumentException(
          "its key is no expression like 'order-' + #id: " + e.getMessage(), e);
    }
  }

  /** There is no root object, so a word that Spring would look up {@code onRoot} is a mistake. */
  private void check(SpelNode node, boolean onRoot) {
    if (node instanceof VariableReference) {
      checkVariable(node.toStringAST().substring(1));
    } else if (onRoot
        && (node instanceof PropertyOrFieldReference || node instanceof MethodReference)) {
      throw new IllegalArgumentException(
          "its key has the word %s; put text into quotes and # before a parameter: 'order-' + #id"
              .formatted(node.toStringAST()));
    }
    boolean hasScope =
        node instanceof Projection
            || node instanceof Selection
            || node instanceof Indexer
            || node instanceof InlineMap;
    for (int i = 0; i < node.getChildCount(); i++) {
      check(
          node.getChild(i), onRoot && !hasScope && !(node instanceof CompoundExpression && i > 0));
    }
  }

  private void checkVariable(String name) {
    @Nullable String[] names = NAMES.getParameterNames(method);
    for (int i = 0; i < method.getParameterCount(); i++) {
      if (name.equals("p" + i)
          || name.equals("a" + i)
          || (names != null && name.equals(names[i]))) {
        parameters.put(name, i);
      }
    }
    if (!parameters.containsKey(name) && !name.equals("this")) {
      throw new IllegalArgumentException(
          "its key has #%s, which is no parameter%s"
              .formatted(name, names == null ? "; compile with -parameters, or write #p0" : ""));
    }
  }

  /** Returns whether a call gives this key the value that the key of its caller has. */
  boolean isSameAs(KeyExpression caller, ThisFlow.Found call) {
    return expression.getExpressionString().equals(caller.expression.getExpressionString())
        && parameters.entrySet().stream()
            .allMatch(each ->
                call.passes(
                    Objects.requireNonNull(caller.parameters.get(each.getKey())), each.getValue()));
  }

  /** Returns the name of the lock for a call; see {@link KeyNames#ofLock}. */
  public String name(@Nullable Object[] arguments) {
    // The expression itself may turn a value into text, as in 'order-' + #value.
    return KeyNames.naming(() -> evaluate(arguments));
  }

  private String evaluate(@Nullable Object[] arguments) {
    var context = new MethodBasedEvaluationContext(null, method, arguments, NAMES);
    context.setBeanResolver(new BeanFactoryResolver(beans));
    if (expression instanceof SpelExpression parsed && parsed.getAST() instanceof OpPlus joined) {
      checkParts(joined, new ExpressionState(context));
    }
    Object key = expression.getValue(context);
    KeyOrder.check(key);
    return KeyNames.ofLock(key);
  }

  private void checkParts(SpelNode node, ExpressionState state) {
    if (node instanceof OpPlus) {
      for (int i = 0; i < node.getChildCount(); i++) {
        checkParts(node.getChild(i), state);
      }
    } else {
      Object part = node.getValue(state);
      KeyOrder.check(part);
      var unused = KeyNames.text(part);
    }
  }
}
