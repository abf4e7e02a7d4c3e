package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.Right;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.From;
import dev.starling.erldist.node.RemoteCall;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.security.Permissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The requests that a server answers, by name and number of arguments. The request {@code {get, A,
 * B}} has the name {@code get} and two arguments; {@code nodes} has none. Every request can also be
 * called as a function. Handlers run on the event loop and must not block. If a handler fails, the
 * answer is {@code {error, Text}}.
 */
public final class Requests {
  private static final Atom ERROR = Atom.of("error");
  private static final Atom UNKNOWN_REQUEST = Atom.of("unknown_request");

  private final Permissions permissions;
  private final Map<Signature, Entry> entries = new HashMap<>();

  private record Signature(String name, int arity) {}

  /**
   * @param right the right that the caller needs; null if every node may send the request
   */
  private record Entry(@Nullable Right right, Handler handler) {}

  /** Handles one kind of request. */
  public interface Handler {
    CompletionStage<Term> handle(RequestArguments arguments);
  }

  public Requests(Permissions permissions) {
    this.permissions = permissions;
  }

  /** Adds a request that changes nothing, and is answered at once. Every node may send it. */
  public Requests query(String name, int arity, Function<RequestArguments, Term> handler) {
    return queryAsync(
        name, arity, arguments -> CompletableFuture.completedFuture(handler.apply(arguments)));
  }

  /** Same as {@link #query}, for a request that is answered later. */
  public Requests queryAsync(String name, int arity, Handler handler) {
    entries.put(new Signature(name, arity), new Entry(null, handler));
    return this;
  }

  /** Adds a request for which the caller needs a right. */
  public Requests command(Right right, String name, int arity, Handler handler) {
    entries.put(new Signature(name, arity), new Entry(right, handler));
    return this;
  }

  /** Replaces the handler of each request, given its name. */
  public void wrap(BiFunction<String, Handler, Handler> wrapper) {
    entries.replaceAll(
        (signature, entry) -> new Entry(entry.right, wrapper.apply(signature.name, entry.handler)));
  }

  /** Returns the name and arity of each request, as a list of tuples. */
  public Term describe() {
    return new ListTerm(
        entries.keySet().stream()
            .<Term>map(each -> TupleTerm.of(Atom.of(each.name), IntegerTerm.of(each.arity)))
            .sorted(Terms.KEY_ORDER)
            .toList());
  }

  /** Answers a {@code gen_server:call}. */
  public void answer(From from, Term request) {
    var unused = handle(from.node(), from.pid(), request).thenAccept(from::reply);
  }

  /**
   * Handles a request. The stage never fails.
   *
   * @param node the node that sent it
   */
  public CompletionStage<Term> handle(String node, Pid caller, Term request) {
    Entry entry = entryOf(request);
    return entry == null
        ? CompletableFuture.completedFuture(
            TupleTerm.of(ERROR, TupleTerm.of(UNKNOWN_REQUEST, request)))
        : handle(entry, new RequestArguments(node, caller, argumentsOf(request)));
  }

  private @Nullable Entry entryOf(Term request) {
    Term first = request instanceof TupleTerm tuple && tuple.arity() > 0 ? tuple.get(0) : request;
    return first instanceof Atom name
        ? entries.get(new Signature(name.name(), argumentsOf(request).size()))
        : null;
  }

  private static List<Term> argumentsOf(Term request) {
    return request instanceof TupleTerm tuple && tuple.arity() > 0
        ? tuple.elements().subList(1, tuple.arity())
        : List.of();
  }

  /**
   * Adds {@code {ack, Level, Write}} and {@code {ack, Level, Millis, Write}}, which answer a write
   * when enough nodes have it.
   */
  public void addAcknowledgedWrites() {
    Entry entry = new Entry(null, this::acknowledged); // The write itself needs the right.
    entries.put(new Signature("ack", 2), entry);
    entries.put(new Signature("ack", 3), entry);
  }

  private CompletionStage<Term> acknowledged(RequestArguments args) {
    Ack ack = args.constant(0, Ack.class);
    int last = args.terms().size() - 1;
    Duration timeout =
        last == 1 ? RequestArguments.ACK_TIMEOUT : RequestArguments.duration(args.term(1));
    Entry write = entryOf(args.term(last));
    if (write == null || write.right != Right.WRITE) {
      throw args.wrong(last, "a request that writes shared data");
    }
    return handle(
        write,
        new RequestArguments(
            args.node(), args.caller(), argumentsOf(args.term(last)), ack, timeout));
  }

  private CompletionStage<Term> handle(Entry entry, RequestArguments arguments) {
    String refusal =
        entry.right == null ? null : permissions.refusal(arguments.node(), entry.right);
    if (refusal != null) {
      return CompletableFuture.completedFuture(TupleTerm.of(ERROR, BinaryTerm.utf8(refusal)));
    }
    try {
      return entry.handler.handle(arguments).exceptionally(Requests::error);
    } catch (RuntimeException e) {
      return CompletableFuture.completedFuture(error(e));
    }
  }

  static Term error(Throwable failure) {
    Term text = BinaryTerm.utf8(Causes.describe(failure));
    boolean unknown =
        failure instanceof OutcomeUnknownException
            || failure.getCause() instanceof OutcomeUnknownException;
    return TupleTerm.of(ERROR, unknown ? TupleTerm.of(Atom.of("outcome_unknown"), text) : text);
  }

  /** Lets other nodes call each request as a function of {@code module}. */
  public void registerFunctions(ErlNode node, String module) {
    entries.forEach((signature, entry) ->
        node.registerAsyncFunction(
            module, signature.name, signature.arity, call -> handle(entry, call, 0)));
  }

  /**
   * Same as {@link #registerFunctions}. Registers each function a second time, with the server as
   * an additional first argument, which is ignored.
   */
  public void registerClientFunctions(ErlNode node, String module) {
    registerFunctions(node, module);
    entries.forEach((signature, entry) -> {
      if (!entries.containsKey(new Signature(signature.name, signature.arity + 1))) {
        node.registerAsyncFunction(
            module, signature.name, signature.arity + 1, call -> handle(entry, call, 1));
      }
    });
  }

  private CompletionStage<Term> handle(Entry entry, RemoteCall call, int ignored) {
    List<Term> arguments = call.arguments();
    return handle(
        entry,
        new RequestArguments(
            call.node(), call.caller(), arguments.subList(ignored, arguments.size())));
  }
}
