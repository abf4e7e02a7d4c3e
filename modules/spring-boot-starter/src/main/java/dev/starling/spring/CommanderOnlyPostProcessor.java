package dev.starling.spring;

import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.ObjectProvider;

/** Wraps beans that have {@link CommanderOnly} methods. */
final class CommanderOnlyPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the processor.
   *
   * @param gate is used at the first call: other processors must be able to process it
   */
  CommanderOnlyPostProcessor(ObjectProvider<CommanderGate> gate) {
    MethodInterceptor interceptor =
        invocation -> {
          if (invocation.getMethod().getReturnType() != void.class) {
            throw new IllegalStateException(
                invocation.getMethod() + " has @CommanderOnly, and so must return void");
          }
          return gate.getObject()
              .call(
                  () -> {
                    try {
                      return invocation.proceed();
                    } catch (Exception | Error e) {
                      throw e;
                    } catch (Throwable t) {
                      throw new IllegalStateException(t);
                    }
                  });
        };
    this.advisor =
        new DefaultPointcutAdvisor(
            AnnotationMatchingPointcut.forMethodAnnotation(CommanderOnly.class), interceptor);
    // Before transactions and other advice, which other instances do not need.
    setBeforeExistingAdvisors(true);
    // Beans that are not public classes with interfaces must still have all their methods.
    setProxyTargetClass(true);
  }
}
