package dev.starling.app.cli.options;

import dev.starling.erldist.input.TypedValues;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Rewrites each form of a list of words to {@code a,b}, before picocli splits it. */
public final class WordList implements IParameterPreprocessor {
  @Override
  @SuppressWarnings("JdkObsolete") // The interface has a Stack.
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    if (!arguments.isEmpty()) {
      arguments.push(String.join(",", TypedValues.list(arguments.pop())));
    }
    return false;
  }
}
