package dev.starling.core.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.Message;
import dev.starling.core.message.NameHash;
import dev.starling.core.message.ViewMessage;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordExchangeTest implements ProtocolEffects {
  private static final Now START = new Now(0, 0);

  private final List<String> receiversOfRecords = new ArrayList<>();
  private final MemberTable table = new MemberTable(record("a", 1, 0), 10);
  private final RecordExchange exchange = new RecordExchange(START, table, this);

  @Test
  void onlyARecordWithANewTermIsSentUnasked() {
    receive(record("b", 1, 0));
    assertEquals(List.of(), receiversOfRecords);

    receive(record("b", 2, 7));
    assertEquals(List.of("b", "c"), receiversOfRecords);

    receive(record("b", 3, 7));
    assertEquals(List.of("b", "c"), receiversOfRecords);
  }

  private void receive(MemberRecord record) {
    table.put(START, record);
    table.findPaths(
        START,
        LongList.wrap(NameHash.ofProcess(NameHash.of("b"), 1)),
        LongList.EMPTY,
        LongList.EMPTY);
    exchange.update(List.of("b", "c"));
  }

  private static MemberRecord record(String node, long version, long term) {
    MemberRecord.Seniority seniority = new MemberRecord.Seniority(1, Role.AUTO, term);
    return new MemberRecord(node, 1, 1, version, seniority, LongList.EMPTY, LongList.EMPTY, false);
  }

  @Override
  public void send(String node, Message message) {
    if (message instanceof ViewMessage.Records) {
      receiversOfRecords.add(node);
    }
  }

  @Override
  public void emit(SwarmEvent event) {}
}
