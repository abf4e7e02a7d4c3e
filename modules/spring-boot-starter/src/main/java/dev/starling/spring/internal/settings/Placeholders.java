package dev.starling.spring.internal.settings;

import java.util.regex.Pattern;

/** Finds placeholders that nothing has replaced. Spring's binder passes them on as text. */
final class Placeholders {
  /**
   * Spring's own form, with a key of any spelling; an expression, which only {@code @Value}
   * evaluates; and the form that Maven replaces in the resources of a Spring Boot project.
   */
  private static final Pattern FORMS = Pattern.compile("(?s)\\$\\{|^#\\{.+}$|^@[\\w.-]+@$");

  private Placeholders() {}

  static boolean areIn(String text) {
    return FORMS.matcher(text).find();
  }
}
