package dev.starling.spring.internal.support;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Finds calls on {@code this}, which pass no proxy, in the byte code of a bean.
 *
 * <p>The receiver of a call is {@code this} if the calling method has no other source for a value
 * of the bean's type: no parameter, field, result, cast or constructor. A method that has one may
 * call the proxy, and is not reported. So calls can be overlooked, but a report is certain.
 */
public final class SelfCalls {
  private static final Pattern CLASS_NAME = Pattern.compile("L([^;\\[]+);");

  /**
   * A call on {@code this}.
   *
   * @param from the name of the calling method, or of that around a lambda
   * @param descriptor of the calling method; null in a lambda
   */
  public record Call(String from, @Nullable String descriptor, Method to) {
    public boolean isFrom(Method method) {
      return from.equals(method.getName())
          && (descriptor == null || descriptor.equals(Type.getMethodDescriptor(method)));
    }
  }

  private final Class<?> bean;

  /** The bean's class and its supertypes, by internal name. */
  private final Map<String, Class<?>> types;

  /** By name and descriptor, also those of their bridges. */
  private final Map<String, Method> wanted;

  private final Set<String> visited = new HashSet<>();
  private final List<Call> found = new ArrayList<>();

  private SelfCalls(Class<?> bean, Set<Method> methods) {
    this.bean = bean;
    this.types = BeanCode.typesOf(bean);
    this.wanted = BeanCode.bySignature(bean, methods);
  }

  /** Returns the calls of these methods in the class, its supertypes and their inner classes. */
  public static List<Call> find(Class<?> bean, Set<Method> methods) {
    SelfCalls calls = new SelfCalls(bean, methods);
    calls.types.keySet().stream().filter(name -> !name.startsWith("java/")).forEach(calls::read);
    return calls.found;
  }

  private void read(String name) {
    if (visited.add(name)) {
      BeanCode.read(bean, name, new InClass(name));
    }
  }

  private final class InClass extends ClassVisitor {
    private final String name;

    InClass(String name) {
      super(Opcodes.ASM9);
      this.name = name;
    }

    @Override
    public void visitInnerClass(
        String inner, @Nullable String outer, @Nullable String simple, int access) {
      if (inner.startsWith(name + "$") && (access & Opcodes.ACC_STATIC) == 0) {
        read(inner);
      }
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
        int access,
        String method,
        String descriptor,
        @Nullable String signature,
        String @Nullable [] exceptions) {
      if ((access & (Opcodes.ACC_BRIDGE | Opcodes.ACC_STATIC)) != 0) {
        return null;
      }
      return new InMethod(method, descriptor);
    }
  }

  private final class InMethod extends MethodVisitor {
    private final String name;
    private final String descriptor;

    /** The descriptors of all values that the method gets from elsewhere. */
    private final StringBuilder sources = new StringBuilder();

    /** For each method that it calls, the type of the receiver. */
    private final List<Map.Entry<Method, String>> calls = new ArrayList<>();

    InMethod(String name, String descriptor) {
      super(Opcodes.ASM9);
      this.name = name;
      this.descriptor = descriptor;
      sources.append(descriptor, 0, descriptor.indexOf(')'));
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String field, String type) {
      if (!field.startsWith("this$")) {
        sources.append(type);
      }
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
      sources.append('L').append(type).append(';');
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String method, String type, boolean isInterface) {
      sources.append(type, type.indexOf(')'), type.length());
      if (opcode == Opcodes.INVOKEVIRTUAL || opcode == Opcodes.INVOKEINTERFACE) {
        add(owner, method + type);
      }
    }

    @Override
    public void visitInvokeDynamicInsn(
        String method, String type, Handle bootstrap, Object... arguments) {
      sources.append(type, type.indexOf(')'), type.length());
      boolean isBound = !type.startsWith("()");
      for (Object argument : arguments) {
        if (isBound && argument instanceof Handle handle) {
          add(handle.getOwner(), handle.getName() + handle.getDesc());
        }
      }
    }

    private void add(String receiver, String method) {
      Method target = wanted.get(method);
      if (target != null && types.containsKey(receiver)) {
        calls.add(Map.entry(target, receiver));
      }
    }

    @Override
    public void visitEnd() {
      String[] parts = name.split("\\$", -1);
      boolean isLambda = parts.length == 3 && parts[0].equals("lambda");
      for (Map.Entry<Method, String> call : calls) {
        if (!hasSourceOf(call.getValue())) {
          found.add(
              isLambda
                  ? new Call(parts[1], null, call.getKey())
                  : new Call(name, descriptor, call.getKey()));
        }
      }
    }

    private boolean hasSourceOf(String receiver) {
      Class<?> needed = types.getOrDefault(receiver, bean);
      return CLASS_NAME.matcher(sources).results().anyMatch(type -> mayBe(needed, type.group(1)));
    }
  }

  private boolean mayBe(Class<?> needed, String type) {
    try {
      return needed.isAssignableFrom(
          Class.forName(type.replace('/', '.'), false, bean.getClassLoader()));
    } catch (ClassNotFoundException | LinkageError e) {
      return true;
    }
  }
}
