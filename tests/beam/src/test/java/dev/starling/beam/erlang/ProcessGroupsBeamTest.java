package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static dev.starling.beam.support.ErlNodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.ErlNodes;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.Mailbox;
import dev.starling.erldist.node.ProcessGroups;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests process groups with a stock {@code pg} and between two Java nodes. */
class ProcessGroupsBeamTest {
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final Atom ORDERS = Atom.of("orders");

  private Epmd epmd;
  private Beam beam;
  private ErlNode a;

  @BeforeEach
  void start() throws Exception {
    epmd = Epmd.start();
    beam = Beam.start("erl@127.0.0.1", COOKIE, epmd.port());
    a = ErlNodes.start("a@127.0.0.1", epmd.port());
  }

  @AfterEach
  void stop() {
    a.close();
    beam.close();
    epmd.close();
  }

  private static void awaitMembers(ProcessGroups groups, int count) {
    Await.until(count + " members", SOON, () -> groups.members(ORDERS).size() == count);
  }

  private void awaitMembersThere(int count) {
    Await.until(
        count + " members there",
        SOON,
        () -> beam.eval("length(pg:get_members(orders))").equals(Integer.toString(count)));
  }

  @Test
  @Tag("smoke")
  void membershipIsSharedWhoeverStartsFirst() throws Exception {
    beam.eval("{ok, _} = pg:start_link(), pg:join(orders, self())");
    ProcessGroups groups = a.groups("pg");
    Mailbox early = a.mailbox(10);
    groups.join(ORDERS, early.process());
    get(a.connect("erl@127.0.0.1"));
    awaitMembers(groups, 2);
    awaitMembersThere(2);

    Mailbox late = a.mailbox(10);
    groups.join(ORDERS, late.process());
    awaitMembersThere(3);
    beam.eval("[P ! hello || P <- pg:get_members(orders), node(P) =/= node()]");
    assertEquals(Atom.of("hello"), early.receive(SOON));
    assertEquals(Atom.of("hello"), late.receive(SOON));
    assertEquals(3, groups.send(ORDERS, Atom.of("back")));
    assertEquals("back", beam.eval("receive M -> M after 5000 -> none end"));

    groups.leave(ORDERS, late.process());
    awaitMembersThere(2);
    early.close();
    awaitMembersThere(1);
    beam.eval("pg:leave(orders, self())");
    awaitMembers(groups, 0);
    assertEquals("[]", beam.eval("pg:get_members(orders)"));
  }

  @Test
  void membersOfALostNodeAreForgotten() throws Exception {
    beam.eval("{ok, _} = pg:start_link(), pg:join(orders, [self(), self()])");
    get(a.connect("erl@127.0.0.1"));
    ProcessGroups groups = a.groups("pg");
    awaitMembers(groups, 2);
    beam.eval("pg:leave(orders, self())");
    awaitMembers(groups, 1);
    beam.kill9();
    awaitMembers(groups, 0);
  }

  @Test
  void javaNodesShareGroupsInAScopeOfTheirOwn() throws Exception {
    try (ErlNode b = ErlNodes.start("b@127.0.0.1", epmd.port());
        Mailbox mailbox = b.mailbox(10)) {
      b.groups("shop").join(ORDERS, mailbox.process());
      ProcessGroups groups = a.groups("shop");
      get(a.connect("b@127.0.0.1"));
      awaitMembers(groups, 1);
      List<Pid> members = groups.members(ORDERS);
      assertEquals(List.of(mailbox.process().pid()), members);
      groups.send(ORDERS, Atom.of("hello"));
      assertEquals(Atom.of("hello"), mailbox.receive(SOON));
      assertEquals(List.of(), a.groups("pg").members(ORDERS));
      assertNull(mailbox.poll());
    }
  }
}
