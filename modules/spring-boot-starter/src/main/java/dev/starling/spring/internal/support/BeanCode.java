package dev.starling.spring.internal.support;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The classes and methods of a bean, by the names that they have in byte code. */
final class BeanCode {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  private BeanCode() {}

  static Map<String, Class<?>> typesOf(Class<?> bean) {
    Map<String, Class<?>> types = new HashMap<>();
    for (Class<?> type = bean; type != null && type != Object.class; type = type.getSuperclass()) {
      types.put(nameOf(type), type);
    }
    ClassUtils.getAllInterfacesForClassAsSet(bean).forEach(type -> types.put(nameOf(type), type));
    return types;
  }

  static Map<String, Method> bySignature(Class<?> bean, Set<Method> methods) {
    Map<String, Method> wanted = new HashMap<>();
    ReflectionUtils.doWithMethods(
        bean,
        method -> {
          Method target = BridgeMethodResolver.findBridgedMethod(method);
          if (methods.contains(target)) {
            wanted.put(method.getName() + descriptorOf(method), target);
          }
        });
    return wanted;
  }

  private static String nameOf(Class<?> type) {
    return type.getName().replace('.', '/');
  }

  static String descriptorOf(Method method) {
    return MethodType.methodType(method.getReturnType(), method.getParameterTypes())
        .descriptorString();
  }

  /** Returns the method that a lambda or a method reference runs. */
  static Stream<MemberRefEntry> bodiesOf(InvokeDynamicInstruction lambda) {
    return lambda.invokedynamic().bootstrap().arguments().stream()
        .filter(MethodHandleEntry.class::isInstance)
        .map(handle -> ((MethodHandleEntry) handle).reference());
  }

  /** Shows a class to the reader, unless its code is missing or cannot be read. */
  static void read(Class<?> bean, String name, Consumer<ClassModel> reader) {
    try (InputStream code = bean.getResourceAsStream("/" + name + ".class")) {
      if (code != null) {
        reader.accept(ClassFile.of().parse(code.readAllBytes()));
      }
    } catch (IOException | IllegalArgumentException e) {
      LOG.log(Level.DEBUG, "cannot look for calls on this in " + name, e);
    }
  }
}
