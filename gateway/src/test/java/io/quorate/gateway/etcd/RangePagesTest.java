package io.quorate.gateway.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.gateway.batch.FakePlane;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.StepResult;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Lists in pages of ten keys. Each key is one byte, from 1 up to the tenant's number of keys. */
final class RangePagesTest {
  private static final int TENANT = 2;
  private static final int PAGE = 10;
  private static final byte[] END = {100};

  /** The neighbours' writes have taken the group beyond the tenant's revision. */
  private static final long GROUP_REVISION = 900;

  private final FakePlane fake = new FakePlane();
  private final TenantStore store = new TenantStore(fake.plane());
  private long tenantRevision = 7;
  private int keys = 35;
  private int counts;

  private ReadResult serve(ReadOperation read) {
    if (read.plain() instanceof ReadOperation.Count count) {
      counts++;
      return new ReadResult.Counted(
          GROUP_REVISION, rows(count.start(), count.end()).size(), new byte[0]);
    }
    ReadOperation.Scan scan = (ReadOperation.Scan) read.plain();
    List<Entry> rows = rows(scan.start(), scan.end());
    return new ReadResult.Page(
        GROUP_REVISION,
        rows.size() > scan.limit(),
        rows.subList(0, Math.min(scan.limit(), rows.size())));
  }

  private List<Entry> rows(byte[] start, byte[] end) {
    return IntStream.range(start[0] + start.length - 1, Math.min(end[0], keys + 1))
        .mapToObj(key -> new Entry(new byte[] {(byte) key}, new byte[0], 1, 1, 1))
        .toList();
  }

  private StepResult.Rows page(int tenantId, int afterKey, byte[] end, long revision) {
    RangeQuery query = RangeQuery.of(new byte[] {(byte) afterKey, 0}, end, PAGE, false, false);
    RangePages pages = new RangePages(store, tenantId, query, revision);
    Future<StepResult.Rows> total =
        pages
            .forEach(() -> false, rows -> Future.succeededFuture())
            .compose(read -> pages.count(() -> false));
    fake.serveReads(read -> new ReadResult.AtRevision(tenantRevision, serve(read)));
    return total.result();
  }

  @Test
  void aListCountsItsRangeOnce() {
    List<StepResult.Rows> pages =
        List.of(
            page(TENANT, 0, END, 0),
            page(TENANT, 10, END, 7),
            page(TENANT, 20, END, 7),
            page(TENANT, 30, END, 7));

    assertThat(pages).extracting(StepResult.Rows::count).containsExactly(35L, 25L, 15L, 5L);
    assertThat(pages).extracting(StepResult.Rows::more).containsExactly(true, true, true, false);
    assertThat(counts).isOne();
  }

  @Test
  void aCountServesNoOtherRangeTenantOrRevision() {
    page(TENANT, 0, END, 0);
    assertThat(page(TENANT, 10, new byte[] {31}, 7).count()).isEqualTo(20);

    keys = 50;
    assertThat(page(TENANT + 1, 10, END, 7).count()).isEqualTo(40);
    tenantRevision = 8;
    assertThat(page(TENANT, 10, END, 0).count()).isEqualTo(40);
  }

  @Test
  void theOldestCountsAreEvicted() {
    RangeCounts cache = new RangeCounts();
    ByteString key = ByteString.copyFrom(new byte[1_024]);
    int revisions = RangeCounts.MAX_BYTES / key.size();

    for (int revision = 1; revision <= revisions; revision++) {
      cache.add(new RangeCounts.Range(TENANT, revision, key, key), 5);
    }

    assertThat(cache.find(new RangeCounts.Range(TENANT, revisions / 2, key, key))).isNull();
    assertThat(cache.find(new RangeCounts.Range(TENANT, revisions, key, key))).isEqualTo(5);
  }
}
