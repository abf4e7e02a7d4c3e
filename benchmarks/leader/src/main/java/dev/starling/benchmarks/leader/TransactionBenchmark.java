package dev.starling.benchmarks.leader;

import dev.starling.benchmarks.leader.LockBenchmark.Row;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToIntFunction;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooKeeper;

/**
 * Measures transfers, owned entries and listings that are as safe as a majority of three disks. The
 * arguments are those of {@link UpdateBenchmark}.
 */
final class TransactionBenchmark {
  private static final int KEYS = 1_000;
  private static final int FEW_KEYS = 10;
  private static final int THREADS = 24;

  /** One system's accounts. */
  private interface Accounts {
    void transfer(int from, int to) throws Exception;

    long get(int account) throws Exception;
  }

  private TransactionBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(Processes::killAll));
    try (Swarm starling = LockBenchmark.startStarling(true);
        CuratorFramework curator = LockBenchmark.startCurator();
        EtcdClient etcd = new EtcdClient(new EtcdElection().leaderUrl())) {
      List<Accounts> banks = List.of(new Starling(starling), new Etcd(etcd), new Multi(curator));
      List<String> names = List.of("Starling, `transact`", "etcd, `Txn`", "ZooKeeper, `multi`");
      List<Row> rows = new ArrayList<>();
      for (int keys : List.of(KEYS, FEW_KEYS)) {
        for (int i = 0; i < banks.size(); i++) {
          rows.add(transfers(names.get(i), banks.get(i), keys));
        }
      }
      rows.addAll(OwnedEntryRows.of(starling, curator));
      rows.addAll(listings(starling, etcd));
      LockBenchmark.measure(
          "work",
          rows,
          Long.parseLong(arguments[0]),
          Integer.parseInt(arguments[1]),
          Long.parseLong(arguments[2]));
      for (Accounts bank : banks) {
        checkSum(bank);
      }
    }
    Processes.killAll();
  }

  private static Row transfers(String name, Accounts bank, int keys) {
    return new Row(
        name + ", transfers among " + keys + " keys",
        THREADS,
        () -> {
          int from = ThreadLocalRandom.current().nextInt(keys);
          bank.transfer(from, (from + ThreadLocalRandom.current().nextInt(1, keys)) % keys);
        });
  }

  private static void checkSum(Accounts bank) throws Exception {
    long sum = 0;
    long moved = 0;
    for (int account = 0; account < KEYS; account++) {
      long balance = bank.get(account);
      sum += balance;
      moved += Math.abs(balance);
    }
    if (sum != 0 || (moved == 0 && System.getenv("ROWS") == null)) {
      throw new IllegalStateException(bank + " has the sum " + sum + " after moving " + moved);
    }
  }

  private static List<Row> listings(Swarm swarm, EtcdClient etcd) {
    SharedMap<String, Integer> map = swarm.map("folders", String.class, Integer.class);
    for (int i = 0; i < KEYS; i++) {
      String key = folder(i / FEW_KEYS) + i;
      map.putIfAbsent(key, 1);
      etcd.put(key, "1");
    }
    return List.of(
        listing(
            "Starling, `sync` and a listing",
            folder -> {
              swarm.sync();
              return map.entries(folder).size();
            }),
        listing("etcd, a range", etcd::list));
  }

  private static String folder(int number) {
    return "folder" + number + "/";
  }

  private static Row listing(String name, ToIntFunction<String> list) {
    return new Row(
        name,
        () -> {
          int size = list.applyAsInt(folder(ThreadLocalRandom.current().nextInt(KEYS / FEW_KEYS)));
          if (size != FEW_KEYS) {
            throw new IllegalStateException(name + " gives " + size + " entries");
          }
        });
  }

  private record Starling(Swarm swarm, SharedMap<Integer, Long> map) implements Accounts {
    Starling(Swarm swarm) {
      this(swarm, swarm.map("accounts", Integer.class, Long.class));
    }

    @Override
    public void transfer(int from, int to) {
      swarm.transact(tx -> {
        tx.put(map, from, tx.get(map, from).orElse(0L) - 1);
        tx.put(map, to, tx.get(map, to).orElse(0L) + 1);
        return true;
      });
    }

    @Override
    public long get(int account) {
      return map.get(account).orElse(0L);
    }
  }

  private record Etcd(EtcdClient client) implements Accounts {
    @Override
    public void transfer(int from, int to) {
      client.transfer("a" + from, "a" + to);
    }

    @Override
    public long get(int account) {
      return client.get("a" + account);
    }
  }

  private static final class Multi implements Accounts {
    private final ZooKeeper client;

    Multi(CuratorFramework curator) throws Exception {
      client = curator.getZookeeperClient().getZooKeeper();
      for (int account = 0; account < KEYS; account++) {
        curator.create().forPath("/a" + account, new byte[Long.BYTES]);
      }
    }

    @Override
    public void transfer(int from, int to) throws Exception {
      while (!tryTransfer("/a" + from, "/a" + to)) {
        Thread.onSpinWait();
      }
    }

    private boolean tryTransfer(String from, String to) throws Exception {
      List<OpResult> old = client.multi(List.of(Op.getData(from), Op.getData(to)));
      try {
        client.multi(List.of(adding(from, old.get(0), -1), adding(to, old.get(1), 1)));
        return true;
      } catch (KeeperException.BadVersionException changed) {
        return false;
      }
    }

    private static Op adding(String path, OpResult read, long amount) {
      OpResult.GetDataResult old = (OpResult.GetDataResult) read;
      long next = ByteBuffer.wrap(old.getData()).getLong() + amount;
      return Op.setData(
          path, ByteBuffer.allocate(Long.BYTES).putLong(next).array(), old.getStat().getVersion());
    }

    @Override
    public long get(int account) throws Exception {
      return ByteBuffer.wrap(client.getData("/a" + account, false, null)).getLong();
    }
  }
}
