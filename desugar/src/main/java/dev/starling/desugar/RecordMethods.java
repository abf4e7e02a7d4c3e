package dev.starling.desugar;

import static org.objectweb.asm.Opcodes.F_SAME;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Generates {@code equals}, {@code hashCode} and {@code toString} of a record, with the same
 * results as {@link java.lang.runtime.ObjectMethods}.
 */
final class RecordMethods {
  private static final Type OBJECT = Type.getType(Object.class);
  private static final Type OBJECTS = Type.getType(Objects.class);
  private static final Type BUILDER = Type.getType(StringBuilder.class);
  private static final int HASH_FACTOR = 31;

  /** Index of the first component in the bootstrap arguments, after the class and the names. */
  private static final int FIRST_COMPONENT = 2;

  private final GeneratorAdapter code;
  private final Type record;
  private final List<Handle> components = new ArrayList<>();

  private RecordMethods(GeneratorAdapter code, InvokeDynamicInsnNode call) {
    this.code = code;
    this.record = (Type) call.bsmArgs[0];
    for (int i = FIRST_COMPONENT; i < call.bsmArgs.length; i++) {
      components.add((Handle) call.bsmArgs[i]);
    }
  }

  static boolean canReplace(InvokeDynamicInsnNode call) {
    return call.bsm.getOwner().equals("java/lang/runtime/ObjectMethods");
  }

  /** Replaces the body of a generated method, which consists of {@code call}. */
  static void replaceBody(MethodNode method, InvokeDynamicInsnNode call) {
    method.instructions.clear();
    method.localVariables.clear();
    GeneratorAdapter code = new GeneratorAdapter(method, method.access, method.name, method.desc);
    RecordMethods body = new RecordMethods(code, call);
    switch (call.name) {
      case "equals" -> body.writeEquals();
      case "hashCode" -> body.writeHashCode();
      case "toString" -> body.writeToString();
      default -> throw new IllegalArgumentException("unknown method of a record: " + call.name);
    }
    code.returnValue();
  }

  private void writeEquals() {
    Label equal = new Label();
    Label different = new Label();
    code.loadThis();
    code.loadArg(0);
    code.ifCmp(OBJECT, GeneratorAdapter.EQ, equal);
    code.loadArg(0);
    code.instanceOf(record);
    code.ifZCmp(GeneratorAdapter.EQ, different);
    for (Handle component : components) {
      loadOwn(component);
      code.loadArg(0);
      code.checkCast(record);
      code.getField(record, component.getName(), Type.getType(component.getDesc()));
      jumpIfDifferent(operandType(component), different);
    }
    markTarget(equal);
    code.push(true);
    code.returnValue();
    markTarget(different);
    code.push(false);
  }

  private void jumpIfDifferent(Type type, Label target) {
    if (type.equals(OBJECT)) {
      code.invokeStatic(OBJECTS, Method.getMethod("boolean equals(Object, Object)"));
      code.ifZCmp(GeneratorAdapter.EQ, target);
    } else {
      // Records use compare() instead of ==, so 0.0 differs from -0.0 and NaN equals itself.
      code.invokeStatic(
          helper(type), new Method("compare", Type.INT_TYPE, new Type[] {type, type}));
      code.ifZCmp(GeneratorAdapter.NE, target);
    }
  }

  private void markTarget(Label target) {
    code.mark(target);
    code.getDelegate().visitFrame(F_SAME, 0, null, 0, null);
  }

  private void writeHashCode() {
    code.push(0);
    for (Handle component : components) {
      Type type = operandType(component);
      code.push(HASH_FACTOR);
      code.math(GeneratorAdapter.MUL, Type.INT_TYPE);
      loadOwn(component);
      code.invokeStatic(helper(type), new Method("hashCode", Type.INT_TYPE, new Type[] {type}));
      code.math(GeneratorAdapter.ADD, Type.INT_TYPE);
    }
  }

  private void writeToString() {
    code.newInstance(BUILDER);
    code.dup();
    code.push(record);
    code.invokeVirtual(Type.getType(Class.class), Method.getMethod("String getSimpleName()"));
    code.invokeConstructor(BUILDER, Method.getMethod("void <init>(String)"));
    append("[");
    String separator = "";
    for (Handle component : components) {
      append(separator + component.getName() + "=");
      loadOwn(component);
      append(operandType(component));
      separator = ", ";
    }
    append("]");
    code.invokeVirtual(BUILDER, Method.getMethod("String toString()"));
  }

  private void append(String text) {
    code.push(text);
    append(Type.getType(String.class));
  }

  private void append(Type type) {
    code.invokeVirtual(BUILDER, new Method("append", BUILDER, new Type[] {type}));
  }

  private void loadOwn(Handle component) {
    code.loadThis();
    code.getField(record, component.getName(), Type.getType(component.getDesc()));
  }

  /** Returns the parameter type of the JDK methods that compare, hash and print a component. */
  private static Type operandType(Handle component) {
    Type type = Type.getType(component.getDesc());
    return switch (type.getSort()) {
      case Type.OBJECT, Type.ARRAY -> OBJECT;
      case Type.BYTE, Type.SHORT -> Type.INT_TYPE;
      default -> type;
    };
  }

  /** Returns the class whose static methods compare and hash operands of a type. */
  private static Type helper(Type operand) {
    return Type.getType(
        switch (operand.getSort()) {
          case Type.BOOLEAN -> Boolean.class;
          case Type.CHAR -> Character.class;
          case Type.INT -> Integer.class;
          case Type.LONG -> Long.class;
          case Type.FLOAT -> Float.class;
          case Type.DOUBLE -> Double.class;
          default -> Objects.class;
        });
  }
}
