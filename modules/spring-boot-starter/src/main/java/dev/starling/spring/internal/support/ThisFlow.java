package dev.starling.spring.internal.support;

import java.lang.classfile.ClassFile;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Follows {@code this} from each method of a bean to the calls of its annotated methods: through
 * lambdas, inner classes and static helpers, such as those for Kotlin's default arguments. It finds
 * calls that {@link SelfCalls} overlooks, and their arguments.
 */
public final class ThisFlow {
  private static final int THIS = 0;
  private static final int MAX_STEPS = 1_024;
  private static final int HELPER = ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;

  /**
   * A call on {@code this}.
   *
   * @param locked the calling method, if that is annotated, too
   * @param origins of the receiver and the arguments, in the {@linkplain MethodCalls inputs} of the
   *     calling method
   */
  public record Found(String from, @Nullable Method locked, Method to, List<Integer> origins) {
    /** Returns whether an argument is a parameter of the caller, unchanged. */
    public boolean passes(int parameter, int argument) {
      return argument + 1 < origins.size() && origins.get(argument + 1) == parameter + 1;
    }
  }

  /** A method that is reached with inputs, and an outer object, of these origins. */
  private record Step(MethodCalls method, List<Integer> inputs, int outer) {
    int resolve(int origin) {
      if (origin == MethodCalls.OUTER) {
        return outer;
      }
      return origin >= 0 && origin < inputs.size() ? inputs.get(origin) : MethodCalls.UNKNOWN;
    }
  }

  private final Class<?> bean;
  private final Set<String> types;
  private final Map<String, Method> wanted;
  private final Map<String, List<MethodCalls>> classes = new HashMap<>();
  private final List<Found> found = new ArrayList<>();

  private ThisFlow(Class<?> bean, Set<Method> methods) {
    this.bean = bean;
    this.types = BeanCode.typesOf(bean).keySet();
    this.wanted = BeanCode.bySignature(bean, methods);
  }

  public static List<Found> find(Class<?> bean, Set<Method> methods) {
    ThisFlow flow = new ThisFlow(bean, methods);
    for (String type : flow.types) {
      for (MethodCalls root : flow.methodsOf(type)) {
        if ((root.access & (HELPER | ClassFile.ACC_BRIDGE)) == 0) {
          int count = MethodTypeDesc.ofDescriptor(root.descriptor).parameterCount();
          List<Integer> inputs = IntStream.rangeClosed(THIS, count).boxed().toList();
          flow.follow(root, new Step(root, inputs, MethodCalls.UNKNOWN), new HashSet<>());
        }
      }
    }
    return flow.found;
  }

  private void follow(MethodCalls root, Step step, Set<Step> seen) {
    if (seen.size() >= MAX_STEPS || !seen.add(step)) {
      return;
    }
    for (MethodCalls.Call call : step.method().calls()) {
      List<Integer> origins = call.origins().stream().map(step::resolve).toList();
      if (!origins.contains(THIS)) {
        continue;
      }
      String signature = call.name() + call.descriptor();
      Method target = types.contains(call.owner()) ? wanted.get(signature) : null;
      if (target != null && origins.get(0) == THIS) {
        found.add(new Found(root.name, wanted.get(root.name + root.descriptor), target, origins));
      }
      boolean createsInner = call.name().equals("<init>") && !types.contains(call.owner());
      for (MethodCalls next : methodsOf(call.owner())) {
        if (createsInner) {
          follow(root, new Step(next, List.of(), THIS), seen);
        } else if ((next.access & HELPER) != 0 && signature.equals(next.name + next.descriptor)) {
          follow(root, new Step(next, origins, step.outer()), seen);
        }
      }
    }
  }

  /** Returns none for a class outside of the bean's types. */
  private List<MethodCalls> methodsOf(String name) {
    boolean isOwn = types.stream().anyMatch(type -> (name + "$").startsWith(type + "$"));
    return isOwn && !name.startsWith("java/")
        ? classes.computeIfAbsent(name, this::read)
        : List.of();
  }

  private List<MethodCalls> read(String name) {
    List<MethodCalls> methods = new ArrayList<>();
    BeanCode.read(
        bean, name, type -> type.methods().forEach(each -> methods.add(new MethodCalls(each))));
    return methods;
  }
}
