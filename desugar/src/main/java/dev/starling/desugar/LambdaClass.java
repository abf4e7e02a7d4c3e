package dev.starling.desugar;

import static java.util.Objects.requireNonNull;
import static org.objectweb.asm.Opcodes.ACC_FINAL;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SUPER;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.GETSTATIC;
import static org.objectweb.asm.Opcodes.H_INVOKEINTERFACE;
import static org.objectweb.asm.Opcodes.H_INVOKESTATIC;
import static org.objectweb.asm.Opcodes.H_INVOKEVIRTUAL;
import static org.objectweb.asm.Opcodes.H_NEWINVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKEINTERFACE;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.INVOKEVIRTUAL;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

/**
 * The class of one lambda expression or method reference, as specified by {@link
 * java.lang.invoke.LambdaMetafactory#metafactory}. It has a field for each captured value, and
 * calls the method that implements the lambda.
 */
final class LambdaClass {
  private static final Type OBJECT = Type.getType(Object.class);
  private static final String INSTANCE = "INSTANCE";
  private static final String CREATE = "create";

  /** The instruction that calls the implementation, by the kind of its method handle. */
  private static final Map<Integer, Integer> INSTRUCTIONS =
      Map.of(
          H_INVOKESTATIC, INVOKESTATIC,
          H_INVOKEVIRTUAL, INVOKEVIRTUAL,
          H_INVOKEINTERFACE, INVOKEINTERFACE,
          H_NEWINVOKESPECIAL, INVOKESPECIAL);

  private final Type self;
  private final Type functionalInterface;
  private final Type[] captured;

  /** The method of the interface, with erased types. */
  private final Method declared;

  /** The same method with the type arguments of this lambda. */
  private final Type instantiated;

  private final Handle implementation;

  LambdaClass(String name, InvokeDynamicInsnNode call) {
    this.self = Type.getObjectType(name);
    this.functionalInterface = Type.getReturnType(call.desc);
    this.captured = Type.getArgumentTypes(call.desc);
    this.declared = new Method(call.name, ((Type) call.bsmArgs[0]).getDescriptor());
    this.implementation = (Handle) call.bsmArgs[1];
    this.instantiated = (Type) call.bsmArgs[2];
  }

  /** Returns false for lambdas that are serializable, or need more interfaces or bridge methods. */
  static boolean canReplace(InvokeDynamicInsnNode call) {
    return call.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")
        && call.bsm.getName().equals("metafactory")
        && INSTRUCTIONS.containsKey(((Handle) call.bsmArgs[1]).getTag());
  }

  /** Returns an instruction that has the same effect on the stack as the {@code invokedynamic}. */
  AbstractInsnNode creation() {
    String name = self.getInternalName();
    return captured.length == 0
        ? new FieldInsnNode(GETSTATIC, name, INSTANCE, functionalInterface.getDescriptor())
        : new MethodInsnNode(INVOKESTATIC, name, CREATE, factory().getDescriptor());
  }

  /** Generates the class as a member of the nest of {@code host}. */
  ClassNode generate(ClassNode host) {
    ClassNode node = new ClassNode();
    node.visit(
        host.version,
        ACC_FINAL | ACC_SUPER | ACC_SYNTHETIC,
        self.getInternalName(),
        null,
        OBJECT.getInternalName(),
        new String[] {functionalInterface.getInternalName()});
    node.visitNestHost(host.name);
    addConstructor(node);
    if (captured.length == 0) {
      addInstance(node);
    } else {
      addFactory(node);
    }
    addDeclaredMethod(node);
    return node;
  }

  private void addConstructor(ClassNode node) {
    GeneratorAdapter code = new GeneratorAdapter(ACC_PRIVATE, constructor(), null, null, node);
    code.loadThis();
    code.invokeConstructor(OBJECT, Method.getMethod("void <init>()"));
    for (int i = 0; i < captured.length; i++) {
      node.visitField(ACC_PRIVATE | ACC_FINAL, field(i), captured[i].getDescriptor(), null, null);
      code.loadThis();
      code.loadArg(i);
      code.putField(self, field(i), captured[i]);
    }
    code.returnValue();
  }

  private void addInstance(ClassNode node) {
    String type = functionalInterface.getDescriptor();
    node.visitField(ACC_STATIC | ACC_FINAL, INSTANCE, type, null, null);
    GeneratorAdapter code =
        new GeneratorAdapter(ACC_STATIC, Method.getMethod("void <clinit>()"), null, null, node);
    construct(code);
    code.putStatic(self, INSTANCE, functionalInterface);
    code.returnValue();
  }

  private void addFactory(ClassNode node) {
    GeneratorAdapter code = new GeneratorAdapter(ACC_STATIC, factory(), null, null, node);
    construct(code);
    code.returnValue();
  }

  private void construct(GeneratorAdapter code) {
    code.newInstance(self);
    code.dup();
    code.loadArgs(0, captured.length);
    code.invokeConstructor(self, constructor());
  }

  private void addDeclaredMethod(ClassNode node) {
    GeneratorAdapter code = new GeneratorAdapter(ACC_PUBLIC, declared, null, null, node);
    Type owner = Type.getObjectType(implementation.getOwner());
    boolean constructs = implementation.getTag() == H_NEWINVOKESPECIAL;
    List<Type> parameters =
        new ArrayList<>(List.of(Type.getArgumentTypes(implementation.getDesc())));
    if (constructs) {
      code.newInstance(owner);
      code.dup();
    } else if (implementation.getTag() != H_INVOKESTATIC) {
      parameters.add(0, owner);
    }
    for (int i = 0; i < captured.length; i++) {
      code.loadThis();
      code.getField(self, field(i), captured[i]);
    }
    for (int i = 0; i < declared.getArgumentTypes().length; i++) {
      Type actual = instantiated.getArgumentTypes()[i];
      code.loadArg(i);
      convert(code, declared.getArgumentTypes()[i], actual);
      convert(code, actual, parameters.get(captured.length + i));
    }
    code.visitMethodInsn(
        requireNonNull(INSTRUCTIONS.get(implementation.getTag())),
        implementation.getOwner(),
        implementation.getName(),
        implementation.getDesc(),
        implementation.isInterface());
    // A void method needs no pop: returning discards the operand stack.
    if (!declared.getReturnType().equals(Type.VOID_TYPE)) {
      Type result = constructs ? owner : Type.getReturnType(implementation.getDesc());
      convert(code, result, declared.getReturnType());
    }
    code.returnValue();
  }

  /** Converts the value on the stack by a cast, by widening, by boxing or by unboxing. */
  private static void convert(GeneratorAdapter code, Type from, Type to) {
    if (isPrimitive(from) && isPrimitive(to)) {
      code.cast(from, to);
    } else if (isPrimitive(from)) {
      code.valueOf(from);
    } else if (isPrimitive(to) && from.equals(Type.getType(Character.class))) {
      // ASM unboxes numeric types through Number, which Character does not extend.
      code.unbox(Type.CHAR_TYPE);
      code.cast(Type.CHAR_TYPE, to);
    } else if (isPrimitive(to)) {
      code.unbox(to);
    } else if (!from.equals(to)) {
      code.checkCast(to);
    }
  }

  private static boolean isPrimitive(Type type) {
    return type.getSort() != Type.OBJECT && type.getSort() != Type.ARRAY;
  }

  private Method constructor() {
    return new Method("<init>", Type.VOID_TYPE, captured);
  }

  private Method factory() {
    return new Method(CREATE, functionalInterface, captured);
  }

  private static String field(int index) {
    return "captured" + index;
  }
}
