import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Uses keys, a transaction, a watch, a lease, a lock and an election through jetcd. */
final class Jetcd {
  public static void main(String[] arguments) throws Exception {
    try (Client client = Client.builder().endpoints(arguments[0]).build()) {
      KV kv = client.getKVClient();
      ByteSequence key = bytes("jetcd");
      long revision = kv.put(key, bytes("one")).get().getHeader().getRevision();
      expect(bytes("one"), kv.get(key).get().getKvs().get(0).getValue());

      long lease = client.getLeaseClient().grant(60).get().getID();
      expect(60L, client.getLeaseClient().keepAliveOnce(lease).get().getTTL());
      Op put = Op.put(key, bytes("two"), PutOption.builder().withLeaseId(lease).build());
      Cmp unchanged = new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(revision));
      expect(true, kv.txn().If(unchanged).Then(put).commit().get().isSucceeded());
      expect(false, kv.txn().If(unchanged).Then(put).commit().get().isSucceeded());

      ByteSequence held = client.getLockClient().lock(bytes("lock"), lease).get().getKey();
      client.getLockClient().unlock(held).get();
      expect(0L, kv.get(held).get().getCount());
      client.getElectionClient().campaign(bytes("election"), lease, bytes("me")).get();
      expect(
          bytes("me"), client.getElectionClient().leader(bytes("election")).get().getKv().getValue());

      BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
      WatchOption afterPut = WatchOption.builder().withRevision(revision + 1).build();
      client.getWatchClient().watch(key, afterPut, response -> events.addAll(response.getEvents()));
      expect(bytes("two"), events.poll(60, SECONDS).getKeyValue().getValue());
      client.getLeaseClient().revoke(lease).get();
      expect(WatchEvent.EventType.DELETE, events.poll(60, SECONDS).getEventType());
    }
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + ", but got " + actual);
    }
  }
}
