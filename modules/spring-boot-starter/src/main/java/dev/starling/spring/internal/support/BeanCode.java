package dev.starling.spring.internal.support;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The classes and methods of a bean, by the names that they have in byte code. */
final class BeanCode {
  static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final int VERSION_AT = 6;

  private BeanCode() {}

  static Map<String, Class<?>> typesOf(Class<?> bean) {
    Map<String, Class<?>> types = new HashMap<>();
    for (Class<?> type = bean; type != null && type != Object.class; type = type.getSuperclass()) {
      types.put(Type.getInternalName(type), type);
    }
    ClassUtils.getAllInterfacesForClassAsSet(bean)
        .forEach(type -> types.put(Type.getInternalName(type), type));
    return types;
  }

  static Map<String, Method> bySignature(Class<?> bean, Set<Method> methods) {
    Map<String, Method> wanted = new HashMap<>();
    ReflectionUtils.doWithMethods(
        bean,
        method -> {
          Method target = BridgeMethodResolver.findBridgedMethod(method);
          if (methods.contains(target)) {
            wanted.put(method.getName() + Type.getMethodDescriptor(method), target);
          }
        });
    return wanted;
  }

  /** Shows a class to the visitor, unless its code is missing or cannot be read. */
  static void read(Class<?> bean, String name, ClassVisitor visitor) {
    try (InputStream code = bean.getResourceAsStream("/" + name + ".class")) {
      if (code != null) {
        // ASM refuses the version of a newer Java, whose instructions are the same (JVMS 4.1).
        ByteBuffer bytes =
            ByteBuffer.wrap(code.readAllBytes()).putShort(VERSION_AT, (short) Opcodes.V17);
        new ClassReader(bytes.array()).accept(visitor, ClassReader.SKIP_DEBUG);
      }
    } catch (IOException | IllegalArgumentException e) {
      LOG.log(Level.DEBUG, "cannot look for calls on this in " + name, e);
    }
  }
}
