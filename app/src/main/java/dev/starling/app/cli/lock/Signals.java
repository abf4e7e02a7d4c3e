package dev.starling.app.cli.lock;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Passes the signals that would end this process to a listener, until it is closed. It calls {@code
 * sun.misc.Signal} by reflection, because javac has no way to suppress its warning.
 */
final class Signals implements AutoCloseable {
  /** The JVM itself needs QUIT and USR2. */
  private static final List<String> NAMES = List.of("HUP", "INT", "TERM", "USR1");

  private final Method handle;
  private final Map<Object, Object> formerHandlers = new LinkedHashMap<>();

  Signals(Consumer<String> listener) throws ReflectiveOperationException {
    Class<?> signalType = Class.forName("sun.misc.Signal");
    Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
    handle = signalType.getMethod("handle", signalType, handlerType);
    MethodHandle accept =
        MethodHandles.publicLookup()
            .findVirtual(Consumer.class, "accept", MethodType.methodType(void.class, Object.class));
    for (String name : NAMES) {
      Consumer<Object> received = signal -> listener.accept(name);
      Object handler =
          MethodHandleProxies.asInterfaceInstance(handlerType, accept.bindTo(received));
      Object signal = signalType.getConstructor(String.class).newInstance(name);
      try {
        formerHandlers.put(signal, handle.invoke(null, signal, handler));
      } catch (InvocationTargetException e) {
        // With -Xrs the signal ends this process, and then the guard kills the command.
      }
    }
  }

  @Override
  public void close() throws ReflectiveOperationException {
    for (Map.Entry<Object, Object> former : formerHandlers.entrySet()) {
      handle.invoke(null, former.getKey(), former.getValue());
    }
  }
}
