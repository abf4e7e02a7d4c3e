package dev.starling.spring.internal.support;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.InnerClassInfo;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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
          && (descriptor == null || descriptor.equals(BeanCode.descriptorOf(method)));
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
      BeanCode.read(bean, name, type -> search(name, type));
    }
  }

  private void search(String name, ClassModel type) {
    for (InnerClassesAttribute table : type.findAttributes(Attributes.innerClasses())) {
      for (InnerClassInfo each : table.classes()) {
        String inner = each.innerClass().asInternalName();
        if (inner.startsWith(name + "$") && (each.flagsMask() & ClassFile.ACC_STATIC) == 0) {
          read(inner);
        }
      }
    }
    for (MethodModel method : type.methods()) {
      if ((method.flags().flagsMask() & (ClassFile.ACC_BRIDGE | ClassFile.ACC_STATIC)) == 0) {
        new InMethod(method).report();
      }
    }
  }

  private final class InMethod {
    private final String name;
    private final String descriptor;

    /** The descriptors of all values that the method gets from elsewhere. */
    private final StringBuilder sources = new StringBuilder();

    /** For each method that it calls, the type of the receiver. */
    private final List<Map.Entry<Method, String>> calls = new ArrayList<>();

    InMethod(MethodModel method) {
      this.name = method.methodName().stringValue();
      this.descriptor = method.methodType().stringValue();
      sources.append(descriptor, 0, descriptor.indexOf(')'));
      method.code().ifPresent(code -> code.forEach(this::note));
    }

    private void note(CodeElement element) {
      switch (element) {
        case FieldInstruction field when !field.name().stringValue().startsWith("this$") ->
            sources.append(field.type().stringValue());
        case NewObjectInstruction object -> addSource(object.className());
        case NewReferenceArrayInstruction array -> addSource(array.componentType());
        case TypeCheckInstruction cast -> addSource(cast.type());
        case InvokeInstruction call -> {
          addResult(call.type());
          if (call.opcode() == Opcode.INVOKEVIRTUAL || call.opcode() == Opcode.INVOKEINTERFACE) {
            addCall(call.method());
          }
        }
        case InvokeDynamicInstruction lambda -> {
          addResult(lambda.type());
          boolean isBound = lambda.typeSymbol().parameterCount() > 0;
          if (isBound) {
            BeanCode.bodiesOf(lambda).forEach(this::addCall);
          }
        }
        default -> {}
      }
    }

    private void addSource(ClassEntry type) {
      sources.append('L').append(type.asInternalName()).append(';');
    }

    private void addResult(Utf8Entry method) {
      sources.append(method, method.stringValue().indexOf(')'), method.length());
    }

    private void addCall(MemberRefEntry method) {
      String receiver = method.owner().asInternalName();
      Method target = wanted.get(method.name().stringValue() + method.type().stringValue());
      if (target != null && types.containsKey(receiver)) {
        calls.add(Map.entry(target, receiver));
      }
    }

    void report() {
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
