package io.quorate.gateway.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tenant is at revision 10. A notification is written as WATCH@REVISION. */
class WatchProgressTest {
  private static final int INTERVAL_MS = 5_000;

  private final FakeSource source = new FakeSource();

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                  | start | reported | sent | after advancing | requested | periodic | last
          quiet                   |  0    |  3       | 10   | 10              | -1@10     | 0@10     | 0@10
          neighbours have written |  0    |  3       | 50   | 50              | -1@10     | 0@10     | 0@10
          up to date              |  0    | 10       | 10   | 10              | -1@10     | 0@10     | ''
          a newer event was sent  |  0    | 12       | 12   | 12              | -1@12     | 0@12     | ''
          in a long poll          |  0    |  3       |  6   | 10              | -1@10     | 0@6      | 0@10
          catching up             |  0    |  3       |  6   |  6              | ''        | 0@6      | 0@6
          not open yet            |  2    |  0       |  0   |  0              | ''        | ''       | ''
          starts in the future    | 11    |  0       | 10   | 10              | ''        | ''       | ''
          """)
  void aWatchIsNotifiedOnlyOfWhatItWasSent(
      String name,
      long start,
      long reported,
      long sent,
      long advanced,
      String requested,
      String periodic,
      String last) {
    Supplier<WatchProgress> progress =
        () -> new WatchProgress(source, List.of(new FakeWatch(start, reported, sent, advanced)));
    progress.get().request();
    assertThat(source.take()).as(name).isEqualTo(requested);

    progress.get().start(INTERVAL_MS, false);
    source.interval.complete();
    assertThat(source.take()).as(name).isEqualTo(periodic);

    assertThat(progress.get().finish().succeeded()).isTrue();
    assertThat(source.take()).as(name).isEqualTo(last);
  }

  @Test
  void withoutALeaderTheLastNotificationHasTheLastKnownRevision() {
    FakeWatch watch = new FakeWatch(0, 3, 6, 50);
    WatchProgress progress = new WatchProgress(source, List.of(watch));
    progress.start(INTERVAL_MS, false);
    source.interval.complete();
    var _ = watch.advance();
    source.revision = Promise.<Long>promise().future();

    assertThat(progress.finish().succeeded()).isTrue();
    assertThat(source.take()).isEqualTo("0@6 0@10");
  }

  @Test
  void aRequestWaitsForAllWatches() {
    new WatchProgress(source, List.of(new FakeWatch(0, 3, 10, 10), new FakeWatch(0, 3, 6, 6)))
        .request();
    assertThat(source.take()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "true, UNAVAILABLE, etcdserver: no leader",
    "true, OVERLOADED, ''",
    "true, DEADLINE_EXCEEDED, ''",
    "true, STALE_EPOCH, ''",
    "false, UNAVAILABLE, ''"
  })
  void onlyAStreamThatNeedsALeaderEndsWithoutOne(
      boolean needsLeader, ErrorCode code, String error) {
    source.revision = Future.failedFuture(code.error("failed"));
    new WatchProgress(source, List.of()).start(INTERVAL_MS, needsLeader);
    source.interval.complete();
    assertThat(source.take()).isEqualTo(error);
  }

  private static final class FakeSource implements WatchProgress.Source {
    private final List<String> sent = new ArrayList<>();
    Future<Long> revision = Future.succeededFuture(10L);
    Promise<Void> interval;

    String take() {
      String all = String.join(" ", sent);
      sent.clear();
      return all;
    }

    @Override
    public Future<Long> revision(boolean mayBeRecent) {
      return revision;
    }

    @Override
    public Future<Void> after(long delayMs) {
      if (delayMs != INTERVAL_MS) {
        return Future.succeededFuture();
      }
      interval = Promise.promise();
      return interval.future();
    }

    @Override
    public boolean isOver() {
      return false;
    }

    @Override
    public boolean isFull() {
      return false;
    }

    @Override
    public void notify(long watchId, long at) {
      sent.add(watchId + "@" + at);
    }

    @Override
    public void fail(Throwable failure) {
      sent.add(failure.getMessage());
    }
  }

  private static final class FakeWatch implements WatchProgress.Watch {
    private final long start;
    private final long advanced;
    private long reported;
    private long sent;

    FakeWatch(long start, long reported, long sent, long advanced) {
      this.start = start;
      this.reported = reported;
      this.sent = sent;
      this.advanced = advanced;
    }

    @Override
    public long id() {
      return 0;
    }

    @Override
    public long sentUpTo() {
      return sent;
    }

    @Override
    public Future<?> advance() {
      sent = advanced;
      return Future.succeededFuture();
    }

    @Override
    public boolean startsAfter(long revision) {
      return start > revision;
    }

    @Override
    public boolean endInterval() {
      return true;
    }

    @Override
    public long reported() {
      return reported;
    }

    @Override
    public void reported(long revision) {
      reported = revision;
    }
  }
}
