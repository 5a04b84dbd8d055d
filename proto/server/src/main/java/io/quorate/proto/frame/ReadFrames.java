package io.quorate.proto.frame;

import static io.quorate.proto.frame.TenantFrames.shard;
import static io.quorate.proto.frame.TenantFrames.tenant;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.LostVersions;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.TransactionPart;
import io.quorate.proto.op.VersionRules;
import java.util.Arrays;
import java.util.List;

/**
 * Encoding of a batch of reads for one group, and of its reply.
 *
 * <pre>
 * request   = [wait] version:u8=1 group:string flags:u8 (1 stale, 2 with authors)
 *             count:varint operation{count}
 * operation = 1 tenant:varint shard:varint epoch:varint revision:varint withoutValue:u8 key:bytes
 *           | 2 tenant:varint epoch:varint revision:varint count:varint shard:varint{count}
 *             start:bytes end:bytes limit:varint maxBytes:varint
 *             flags:u8 (1 keys only, 2 reverse, 4 lists purged)
 *           | 3 tenant:varint epoch:varint after:varint count:varint shard:varint{count}
 *             start:bytes end:bytes maxBytes:varint waitMs:varint
 *             flags:u8 (1 from now, 2 no puts, 4 no deletes, 8 previous values,
 *                       16 parts without changes, 32 atomic, 64 gaps)
 *             [count:varint (start:bytes end:bytes){count}]
 *           | 4 tenant:varint shard:varint epoch:varint lease:varint keys:varint
 *             afterShard:varint afterKey:bytes
 *           | 5 tenant:varint shard:varint epoch:varint afterLease:varint limit:varint
 *           | 6 tenant:varint epoch:varint timeMs:varint
 *           | 7 tenant:varint shard:varint epoch:varint revision:varint start:bytes end:bytes
 *           | 8 operation (1, 2 or 7, with the tenant's revision)
 *           | 9 tenant:varint shard:varint epoch:varint withOldest:u8
 *           | 10 tenant:varint epoch:varint start:bytes end:bytes
 *           | 11 operation (1, 2, 4 or 7; as 8, and it continues a request)
 *           | 12 tenant:varint shard:varint epoch:varint revision:varint limit:varint key:bytes
 *           | 13 tenant:varint shard:varint epoch:varint revision:varint upTo:varint
 *           | 14 tenant:varint shard:varint epoch:varint below:varint skip:varint limit:varint key:bytes
 *           | 20 (as 14, and it marks gaps) | 21 (as 6, and exact)
 *           | 22 (as 2) beforeMs:varint rules count:varint loss:i64{count} onlyDeleted:u8
 * response  = as in {@link WriteFrames}, with results
 * result    = 0 entry | 1 revision:varint | 2 revision:varint more:u8 count:varint entry{count}
 *           | 3 error:u8 detail:string | 4 upTo:varint count:varint change{count}
 *           | 5 lease more:u8 count:varint (shard:varint key:bytes){count}
 *           | 6 more:u8 count:varint lease{count} | 7 after:varint compactRevision:varint
 *           | 8 revision:varint reachedMs:varint clockMs:varint
 *           | 9 revision:varint count:varint next:bytes | 10 tenantRevision:varint result (not 10)
 *           | 11 tracked:u8 revision:varint compactRevision:varint emptyAt:varint bytes:varint
 *             oldest:varint count:varint key:bytes{count}
 *           | 12 more:u8 count:varint (timeMs:varint entry){count}
 *           | 13 revision:varint last:varint next:varint untilMs:varint
 *           | 14 revision:varint more:u8 count:varint entry{count} lastCommit:varint
 *           | 15 upTo:varint count:varint change{count}
 *             count:varint (revision:varint transactionId:varint parts:varint){count}
 *           | 20 (as 12) gapAfter:u8{count}
 * operation and result 19: see {@link ChangeSearchFrames}
 * lease     = id:varint ttlMs:varint remainingMs:varint
 * entry, change: see {@link RecordFrames}
 * </pre>
 */
public final class ReadFrames {
  private static final int GET = 1;
  private static final int SCAN = 2;
  private static final int CHANGES = 3;
  private static final int LEASE = 4;
  private static final int LEASES = 5;
  private static final int REVISION_AT = 6;
  private static final int COUNT = 7;
  private static final int WITH_REVISION = 8;
  private static final int STATE = 9;
  private static final int END_POLLS = 10;
  private static final int CONTINUED = 11;
  private static final int VERSIONS = 12;
  private static final int COMMITS = 13;
  private static final int KEPT_VERSIONS = 14;
  private static final int FIND_CHANGES = 19;
  private static final int KEPT_WITH_GAPS = 20;
  private static final int EXACT_REVISION_AT = 21;
  private static final int KEPT_DIFFERENCES = 22;
  private static final int FOUND = 0;
  private static final int ABSENT = 1;
  private static final int PAGE = 2;
  private static final int REFUSED = 3;
  private static final int CHANGED = 4;
  private static final int COMPACTED = 7;
  private static final int LEASE_FOUND = 5;
  private static final int LEASE_PAGE = 6;
  private static final int PAST_REVISION = 8;
  private static final int COUNTED = 9;
  private static final int AT_REVISION = 10;
  private static final int STATE_FOUND = 11;
  private static final int VERSION_PAGE = 12;
  private static final int COMMIT_POINT = 13;
  private static final int PAGE_AFTER_COMMIT = 14;
  private static final int CHANGED_IN_PARTS = 15;
  private static final int FOUND_CHANGES = 19;
  private static final int VERSIONS_WITH_GAPS = 20;

  /** The bytes of an entry's lengths and revisions. */
  private static final int USUAL_ENTRY_OVERHEAD = 24;

  private ReadFrames() {}

  /**
   * A request for one group.
   *
   * @param stale reads this replica's applied state, leader or not; otherwise linearizable
   * @param waitMs as in {@link WriteFrames}
   * @param withAuthors whether records have their times and authors; it needs the format level
   *     {@code AUTHORS}
   */
  public record Request(
      String groupId,
      boolean stale,
      List<ReadOperation> operations,
      int waitMs,
      boolean withAuthors) {
    public Request(String groupId, boolean stale, List<ReadOperation> operations, int waitMs) {
      this(groupId, stale, operations, waitMs, false);
    }

    public Request(String groupId, boolean stale, List<ReadOperation> operations) {
      this(groupId, stale, operations, 0);
    }
  }

  public static void writeRequest(Request request, ByteWriter out) {
    WriteFrames.writeWait(request.waitMs(), out)
        .u8(1)
        .string(request.groupId())
        .u8((request.stale() ? 1 : 0) | (request.withAuthors() ? 2 : 0));
    out.list(request.operations(), ReadFrames::writeOperation);
  }

  public static Request readRequest(ByteReader in) {
    int waitMs = WriteFrames.readWait(in);
    String groupId = in.string("group", 64);
    int flags = in.boundedVarint("flags", 3);
    Request request =
        new Request(
            groupId,
            (flags & 1) != 0,
            in.list("operations", Limits.MAX_FRAME_OPERATIONS, ReadFrames::readOperation),
            waitMs,
            (flags & 2) != 0);
    in.end();
    return request;
  }

  public static void writeReply(Reply<ReadResult> reply, ByteWriter out) {
    WriteFrames.writeReply(reply, (result, to) -> writeResult(result, false, to), out);
  }

  /** Writes the reply to a request that has asked for the times and authors of records. */
  public static void writeReplyWithAuthors(Reply<ReadResult> reply, ByteWriter out) {
    WriteFrames.writeReply(reply, (result, to) -> writeResult(result, true, to), out);
  }

  public static Reply<ReadResult> readReply(ByteReader frame) {
    return WriteFrames.readReply(frame, "results", ReadFrames::readResult);
  }

  private static void writeOperation(ReadOperation operation, ByteWriter out) {
    if (operation instanceof ReadOperation.Get get) {
      out.u8(GET).varint(get.tenantId()).varint(get.shard()).varint(get.epoch());
      out.varint(get.revision()).u8(get.withoutValue() ? 1 : 0).bytes(get.key());
    } else if (operation instanceof ReadOperation.Scan scan) {
      writeScan(scan, out.u8(SCAN));
    } else if (operation instanceof ReadOperation.KeptDifferences kept) {
      writeScan(kept.keys(), out.u8(KEPT_DIFFERENCES));
      kept.rules().write(out.varint(kept.beforeMs()));
      out.list(kept.lost().digests(), (digest, to) -> to.i64(digest));
      out.u8(kept.onlyDeleted() ? 1 : 0);
    } else if (operation instanceof ReadOperation.Changes changes) {
      out.u8(CHANGES).varint(changes.tenantId()).varint(changes.epoch()).varint(changes.after());
      writeShards(changes.shards(), out);
      out.bytes(changes.start()).bytes(changes.end());
      out.varint(changes.maxBytes()).varint(changes.waitMs());
      ChangeFilter filter = changes.filter();
      out.u8(
          (changes.fromNow() ? 1 : 0)
              | (filter.puts() ? 0 : 2)
              | (filter.deletes() ? 0 : 4)
              | (filter.previousValues() ? 8 : 0)
              | (filter.transactions() ? 16 : 0)
              | (filter.isAtomic() ? 32 : 0)
              | (changes.gaps().isEmpty() ? 0 : 64));
      if (!changes.gaps().isEmpty()) {
        out.list(changes.gaps(), (gap, to) -> to.bytes(gap.start()).bytes(gap.end()));
      }
    } else if (operation instanceof ReadOperation.Lease lease) {
      LeaseFrames.write(lease, out.u8(LEASE));
    } else if (operation instanceof ReadOperation.Leases leases) {
      LeaseFrames.write(leases, out.u8(LEASES));
    } else if (operation instanceof ReadOperation.RevisionAt at) {
      out.u8(at.isExact() ? EXACT_REVISION_AT : REVISION_AT);
      out.varint(at.tenantId()).varint(at.epoch()).varint(at.timeMs());
    } else if (operation instanceof ReadOperation.Count count) {
      TenantFrames.write(count, out.u8(COUNT));
    } else if (operation instanceof ReadOperation.WithRevision wrapped) {
      writeOperation(wrapped.read(), out.u8(wrapped.isContinued() ? CONTINUED : WITH_REVISION));
    } else if (operation instanceof ReadOperation.TenantState state) {
      TenantFrames.write(state, out.u8(STATE));
    } else if (operation instanceof ReadOperation.EndPolls polls) {
      TenantFrames.write(polls, out.u8(END_POLLS));
    } else if (operation instanceof ReadOperation.FindChanges find) {
      ChangeSearchFrames.write(find, out.u8(FIND_CHANGES));
    } else if (operation instanceof ReadOperation.Versions versions) {
      TenantFrames.write(versions, out.u8(VERSIONS));
    } else if (operation instanceof ReadOperation.KeptVersions kept) {
      TenantFrames.write(kept, out.u8(kept.withGaps() ? KEPT_WITH_GAPS : KEPT_VERSIONS));
    } else if (operation instanceof ReadOperation.Commits commits) {
      TenantFrames.write(commits, out.u8(COMMITS));
    }
  }

  private static void writeScan(ReadOperation.Scan scan, ByteWriter out) {
    out.varint(scan.tenantId()).varint(scan.epoch()).varint(scan.revision());
    writeShards(scan.shards(), out);
    out.bytes(scan.start()).bytes(scan.end()).varint(scan.limit()).varint(scan.maxBytes());
    out.u8((scan.keysOnly() ? 1 : 0) | (scan.reverse() ? 2 : 0) | (scan.listsPurged() ? 4 : 0));
  }

  static void writeShards(int[] shards, ByteWriter out) {
    out.varint(shards.length);
    for (int shard : shards) {
      out.varint(shard);
    }
  }

  static int[] readShards(ByteReader in) {
    // Each shard takes at least one byte, so a larger count is rejected before the allocation.
    int[] shards = new int[in.boundedVarint("shards", Math.min(Shards.MAX_SHARDS, in.remaining()))];
    for (int i = 0; i < shards.length; i++) {
      shards[i] = shard(in);
    }
    return shards;
  }

  private static ReadOperation readOperation(ByteReader in) {
    int kind = in.u8();
    if (kind != WITH_REVISION && kind != CONTINUED) {
      return readOperation(kind, in);
    }
    int wrapped = in.u8();
    if (wrapped != GET
        && wrapped != SCAN
        && wrapped != COUNT
        && !(wrapped == LEASE && kind == CONTINUED)) {
      throw new MalformedException("read kind " + wrapped + " has no revision");
    }
    return new ReadOperation.WithRevision(readOperation(wrapped, in), kind == CONTINUED);
  }

  private static ReadOperation readOperation(int kind, ByteReader in) {
    return switch (kind) {
      case GET ->
          new ReadOperation.Get(
              tenant(in),
              shard(in),
              in.varint(),
              in.varint(),
              in.flag(),
              in.bytes("key", Limits.MAX_KEY_BYTES));
      case SCAN -> readScan(in);
      case CHANGES -> readChanges(in);
      case LEASE -> LeaseFrames.lease(in);
      case LEASES -> LeaseFrames.leases(in);
      case REVISION_AT, EXACT_REVISION_AT ->
          new ReadOperation.RevisionAt(
              tenant(in), in.varint(), in.varint(), kind == EXACT_REVISION_AT);
      case KEPT_DIFFERENCES ->
          new ReadOperation.KeptDifferences(
              readScan(in),
              in.varint(),
              VersionRules.read(in),
              new LostVersions(in.list("losses", LostVersions.MAX_DIGESTS, ByteReader::i64)),
              in.flag());
      case FIND_CHANGES -> ChangeSearchFrames.find(in);
      case COUNT -> TenantFrames.count(in);
      case STATE -> TenantFrames.state(in);
      case VERSIONS -> TenantFrames.versions(in);
      case KEPT_VERSIONS, KEPT_WITH_GAPS -> TenantFrames.keptVersions(in, kind == KEPT_WITH_GAPS);
      case COMMITS -> TenantFrames.commits(in);
      case END_POLLS -> TenantFrames.endPolls(in);
      default -> throw new MalformedException("unknown read kind " + kind);
    };
  }

  private static ReadOperation.Scan readScan(ByteReader in) {
    int tenantId = tenant(in);
    long epoch = in.varint();
    long revision = in.varint();
    int[] shards = readShards(in);
    byte[] start = in.bytes("start", Limits.MAX_KEY_BYTES + 1);
    byte[] end = in.bytes("end", Limits.MAX_KEY_BYTES + 1);
    int limit = in.boundedVarint("limit", Limits.MAX_SCAN_ROWS);
    int maxBytes = in.boundedVarint("maxBytes", Limits.MAX_FRAME_BYTES);
    int flags = in.u8();
    if (flags > 7) {
      throw new MalformedException("a scan with flags " + flags);
    }
    return new ReadOperation.Scan(
        tenantId,
        shards,
        epoch,
        revision,
        start,
        end,
        limit,
        maxBytes,
        (flags & 1) != 0,
        (flags & 2) != 0,
        (flags & 4) != 0);
  }

  private static ReadOperation readChanges(ByteReader in) {
    int tenantId = tenant(in);
    long epoch = in.varint();
    long after = in.varint();
    int[] shards = readShards(in);
    byte[] start = in.bytes("start", Limits.MAX_KEY_BYTES + 1);
    byte[] end = in.bytes("end", Limits.MAX_KEY_BYTES + 1);
    int maxBytes = in.boundedVarint("maxBytes", Limits.MAX_FRAME_BYTES);
    int waitMs = in.boundedVarint("waitMs", Limits.MAX_WATCH_WAIT_MS);
    int flags = in.u8();
    if (flags > 127) {
      throw new MalformedException("changes with flags " + flags);
    }
    return new ReadOperation.Changes(
        tenantId,
        shards,
        epoch,
        (flags & 1) != 0,
        after,
        start,
        end,
        new ChangeFilter(
            (flags & 2) == 0,
            (flags & 4) == 0,
            (flags & 8) != 0,
            (flags & 16) != 0,
            (flags & 32) != 0),
        maxBytes,
        waitMs,
        (flags & 64) == 0 ? List.of() : readGaps(start, end, in));
  }

  private static List<KeyRange> readGaps(byte[] start, byte[] end, ByteReader in) {
    List<KeyRange> gaps =
        in.list(
            "gaps",
            ReadOperation.Changes.MAX_GAPS,
            gap ->
                new KeyRange(
                    gap.bytes("start", Limits.MAX_KEY_BYTES + 1),
                    gap.bytes("end", Limits.MAX_KEY_BYTES + 1)));
    WriteFrames.requireExtension(!gaps.isEmpty(), "a list of gaps");
    byte[] from = start;
    for (KeyRange gap : gaps) {
      if (Arrays.compareUnsigned(from, gap.start()) >= 0
          || Arrays.compareUnsigned(gap.start(), gap.end()) >= 0
          || new KeyRange(gap.end(), end).isEmpty()) {
        throw new MalformedException("gaps that are not ascending within their range");
      }
      from = gap.end();
    }
    return gaps;
  }

  private static void writeResult(ReadResult result, boolean withAuthors, ByteWriter out) {
    if (result instanceof ReadResult.Found found) {
      RecordFrames.writeEntry(found.entry(), withAuthors, out.u8(FOUND));
    } else if (result instanceof ReadResult.Absent absent) {
      out.u8(ABSENT).varint(absent.revision());
    } else if (result instanceof ReadResult.Page page) {
      int bytes = 0;
      for (Entry entry : page.entries()) {
        bytes += entry.bytes() + USUAL_ENTRY_OVERHEAD;
      }
      out.reserve(bytes);
      out.u8(page.lastCommit() == 0 ? PAGE : PAGE_AFTER_COMMIT)
          .varint(page.revision())
          .u8(page.more() ? 1 : 0);
      out.list(page.entries(), (entry, to) -> RecordFrames.writeEntry(entry, withAuthors, to));
      if (page.lastCommit() != 0) {
        out.varint(page.lastCommit());
      }
    } else if (result instanceof ReadResult.CommitPoint point) {
      TenantFrames.write(point, out.u8(COMMIT_POINT));
    } else if (result instanceof ReadResult.Changed changed) {
      out.u8(changed.parts().isEmpty() ? CHANGED : CHANGED_IN_PARTS)
          .varint(changed.upTo())
          .list(
              changed.changes(), (change, to) -> RecordFrames.writeChange(change, withAuthors, to));
      if (!changed.parts().isEmpty()) {
        out.list(changed.parts(), ReadFrames::writePart);
      }
    } else if (result instanceof ReadResult.Compacted compacted) {
      out.u8(COMPACTED).varint(compacted.after()).varint(compacted.compactRevision());
    } else if (result instanceof ReadResult.Refused refused) {
      out.u8(REFUSED).u8(refused.code().id()).string(refused.detail());
    } else if (result instanceof ReadResult.LeaseFound found) {
      LeaseFrames.write(found, out.u8(LEASE_FOUND));
    } else if (result instanceof ReadResult.LeasePage page) {
      LeaseFrames.write(page, out.u8(LEASE_PAGE));
    } else if (result instanceof ReadResult.PastRevision past) {
      out.u8(PAST_REVISION).varint(past.revision()).varint(past.reachedMs()).varint(past.clockMs());
    } else if (result instanceof ReadResult.Counted counted) {
      TenantFrames.write(counted, out.u8(COUNTED));
    } else if (result instanceof ReadResult.FoundChanges found) {
      ChangeSearchFrames.write(found, out.u8(FOUND_CHANGES));
    } else if (result instanceof ReadResult.AtRevision wrapped) {
      writeResult(
          wrapped.result(), withAuthors, out.u8(AT_REVISION).varint(wrapped.tenantRevision()));
    } else if (result instanceof ReadResult.TenantState state) {
      TenantFrames.write(state, out.u8(STATE_FOUND));
    } else if (result instanceof ReadResult.VersionPage page) {
      boolean hasGaps = TenantFrames.hasGaps(page);
      TenantFrames.write(page, withAuthors, out.u8(hasGaps ? VERSIONS_WITH_GAPS : VERSION_PAGE));
      if (hasGaps) {
        TenantFrames.writeGaps(page, out);
      }
    }
  }

  private static ReadResult readResult(ByteReader in) {
    int kind = in.u8();
    return kind == AT_REVISION
        ? new ReadResult.AtRevision(in.varint(), readResult(in.u8(), in))
        : readResult(kind, in);
  }

  private static ReadResult readResult(int kind, ByteReader in) {
    return switch (kind) {
      case FOUND -> new ReadResult.Found(RecordFrames.readEntry(in));
      case ABSENT -> new ReadResult.Absent(in.varint());
      case PAGE, PAGE_AFTER_COMMIT -> {
        ReadResult.Page page =
            new ReadResult.Page(
                in.varint(),
                in.flag(),
                in.list("rows", Limits.MAX_SCAN_ROWS, RecordFrames::readEntry),
                kind == PAGE ? 0 : in.varint());
        WriteFrames.requireExtension(kind == PAGE || page.lastCommit() != 0, "a last commit");
        yield page;
      }
      case COMMIT_POINT -> TenantFrames.commitPoint(in);
      case CHANGED, CHANGED_IN_PARTS -> {
        ReadResult.Changed changed =
            new ReadResult.Changed(
                in.varint(),
                in.list("changes", Limits.MAX_REPLY_CHANGES, RecordFrames::readChange),
                kind == CHANGED
                    ? List.of()
                    : in.list("parts", Limits.MAX_CHANGES, ReadFrames::readPart));
        WriteFrames.requireExtension(
            kind == CHANGED || !changed.parts().isEmpty(), "a list of parts");
        yield changed;
      }
      case COMPACTED -> new ReadResult.Compacted(in.varint(), in.varint());
      case REFUSED -> new ReadResult.Refused(ErrorCode.ofId(in.u8()), in.string("detail", 1 << 16));
      case LEASE_FOUND -> LeaseFrames.found(in);
      case LEASE_PAGE -> LeaseFrames.page(in);
      case PAST_REVISION -> new ReadResult.PastRevision(in.varint(), in.varint(), in.varint());
      case FOUND_CHANGES -> ChangeSearchFrames.found(in);
      case COUNTED -> TenantFrames.counted(in);
      case VERSION_PAGE -> TenantFrames.versionPage(in);
      case VERSIONS_WITH_GAPS -> TenantFrames.versionPageWithGaps(in);
      case STATE_FOUND -> TenantFrames.stateFound(in);
      default -> throw new MalformedException("unknown result kind " + kind);
    };
  }

  private static void writePart(TransactionPart part, ByteWriter out) {
    out.varint(part.revision()).varint(part.transactionId()).varint(part.parts());
  }

  private static TransactionPart readPart(ByteReader in) {
    return new TransactionPart(
        in.varint(), in.varint(), in.boundedVarint("parts", Shards.MAX_SHARDS));
  }
}
