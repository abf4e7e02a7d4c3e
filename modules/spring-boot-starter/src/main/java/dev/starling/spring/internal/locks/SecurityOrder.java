package dev.starling.spring.internal.locks;

import java.lang.System.Logger.Level;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;

/** Puts the lock of a bean inside of Spring Security, so that a refused caller takes none. */
final class SecurityOrder {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final String SECURITY = "org.springframework.security.";

  private SecurityOrder() {}

  /**
   * The lock stays around transactions, caches and aspects, which could otherwise read a state from
   * before it.
   */
  static void apply(Advised proxy, Advisor lock, String beanName) {
    Advisor[] all = proxy.getAdvisors();
    int from = proxy.indexOf(lock);
    int to = from;
    for (int i = from + 1; i < all.length; i++) {
      if (isOfSecurity(all[i])) {
        to = i;
      } else if (!(all[i].getAdvice() instanceof ExposeInvocationInterceptor)) {
        break;
      }
    }
    if (to != from) {
      proxy.removeAdvisor(from);
      proxy.addAdvisor(to, lock);
    } else if (Stream.of(all).skip(from).anyMatch(SecurityOrder::isOfSecurity)) {
      LOG.log(
          Level.WARNING,
          "@SwarmLock in the bean {0} is taken before Spring Security checks the caller, because"
              + " a transaction, cache or aspect comes before that. Give it an order above that of"
              + " the check, such as 425",
          beanName);
    }
  }

  private static boolean isOfSecurity(Advisor advisor) {
    return advisor.getClass().getName().startsWith(SECURITY)
        || advisor.getAdvice().getClass().getName().startsWith(SECURITY);
  }
}
