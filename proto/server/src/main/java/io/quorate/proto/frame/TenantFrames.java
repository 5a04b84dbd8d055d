package io.quorate.proto.frame;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Encoding of counts, of versions, and of the reads of a tenant's revisions, within {@link
 * ReadFrames}.
 */
final class TenantFrames {
  private TenantFrames() {}

  static void write(ReadOperation.Count count, ByteWriter out) {
    out.varint(count.tenantId()).varint(count.shard()).varint(count.epoch());
    out.varint(count.revision()).bytes(count.start()).bytes(count.end());
  }

  static ReadOperation count(ByteReader in) {
    return new ReadOperation.Count(
        tenant(in), shard(in), in.varint(), in.varint(), bound(in), bound(in));
  }

  static void write(ReadOperation.TenantState state, ByteWriter out) {
    out.varint(state.tenantId())
        .varint(state.shard())
        .varint(state.epoch())
        .u8(state.withOldest() ? 1 : 0);
  }

  static ReadOperation state(ByteReader in) {
    return new ReadOperation.TenantState(tenant(in), shard(in), in.varint(), in.flag());
  }

  static void write(ReadOperation.EndPolls polls, ByteWriter out) {
    out.varint(polls.tenantId()).varint(polls.epoch()).bytes(polls.start()).bytes(polls.end());
  }

  static ReadOperation endPolls(ByteReader in) {
    return new ReadOperation.EndPolls(tenant(in), in.varint(), bound(in), bound(in));
  }

  static void write(ReadResult.Counted counted, ByteWriter out) {
    out.varint(counted.revision()).varint(counted.count()).bytes(counted.next());
  }

  static ReadResult counted(ByteReader in) {
    return new ReadResult.Counted(in.varint(), in.varint(), bound(in));
  }

  static void write(ReadResult.TenantState state, ByteWriter out) {
    out.u8(state.isTracked() ? 1 : 0).varint(state.revision()).varint(state.compactRevision());
    out.varint(state.emptyAt()).varint(state.bytes()).varint(state.oldest());
    out.list(state.oldestKeys(), (key, keys) -> keys.bytes(key));
  }

  static ReadResult stateFound(ByteReader in) {
    return new ReadResult.TenantState(
        in.flag(),
        in.varint(),
        in.varint(),
        in.varint(),
        in.varint(),
        in.varint(),
        in.list("keys", Limits.MAX_SCAN_ROWS, TenantFrames::bound));
  }

  static void write(ReadOperation.Versions read, ByteWriter out) {
    out.varint(read.tenantId()).varint(read.shard()).varint(read.epoch());
    out.varint(read.revision()).varint(read.limit()).bytes(read.key());
  }

  static ReadOperation versions(ByteReader in) {
    return new ReadOperation.Versions(
        tenant(in),
        shard(in),
        in.varint(),
        in.varint(),
        in.boundedVarint("limit", ReadOperation.Versions.MAX_LIMIT),
        in.bytes("key", Limits.MAX_KEY_BYTES));
  }

  static void write(ReadOperation.KeptVersions read, ByteWriter out) {
    out.varint(read.tenantId()).varint(read.shard()).varint(read.epoch());
    out.varint(read.below()).varint(read.skip()).varint(read.limit()).bytes(read.key());
  }

  static ReadOperation keptVersions(ByteReader in, boolean withGaps) {
    return new ReadOperation.KeptVersions(
        tenant(in),
        shard(in),
        in.varint(),
        in.varint(),
        in.boundedVarint("skip", Integer.MAX_VALUE),
        in.boundedVarint("limit", ReadOperation.Versions.MAX_LIMIT),
        in.bytes("key", Limits.MAX_KEY_BYTES),
        withGaps);
  }

  static void write(ReadResult.VersionPage page, boolean withAuthors, ByteWriter out) {
    out.u8(page.more() ? 1 : 0);
    out.list(
        page.versions(),
        (version, to) ->
            RecordFrames.writeEntry(version.entry(), withAuthors, to.varint(version.timeMs())));
  }

  static void writeGaps(ReadResult.VersionPage page, ByteWriter out) {
    page.versions().forEach(version -> out.u8(version.hasGapAfter() ? 1 : 0));
  }

  static boolean hasGaps(ReadResult.VersionPage page) {
    return page.versions().stream().anyMatch(ReadResult.TimedVersion::hasGapAfter);
  }

  static ReadResult versionPageWithGaps(ByteReader in) {
    ReadResult.VersionPage plain = versionPage(in);
    List<ReadResult.TimedVersion> marked = new ArrayList<>();
    plain
        .versions()
        .forEach(version ->
            marked.add(new ReadResult.TimedVersion(version.timeMs(), version.entry(), in.flag())));
    ReadResult.VersionPage page = new ReadResult.VersionPage(plain.more(), marked);
    WriteFrames.requireExtension(hasGaps(page), "a gap");
    return page;
  }

  static ReadResult.VersionPage versionPage(ByteReader in) {
    return new ReadResult.VersionPage(
        in.flag(),
        in.list(
            "versions",
            ReadOperation.Versions.MAX_LIMIT,
            from -> new ReadResult.TimedVersion(from.varint(), RecordFrames.readEntry(from))));
  }

  static void write(ReadOperation.Commits read, ByteWriter out) {
    out.varint(read.tenantId()).varint(read.shard()).varint(read.epoch());
    out.varint(read.revision()).varint(read.upTo());
  }

  static ReadOperation commits(ByteReader in) {
    return new ReadOperation.Commits(tenant(in), shard(in), in.varint(), in.varint(), in.varint());
  }

  static void write(ReadResult.CommitPoint point, ByteWriter out) {
    out.varint(point.revision()).varint(point.last()).varint(point.next()).varint(point.untilMs());
  }

  static ReadResult commitPoint(ByteReader in) {
    return new ReadResult.CommitPoint(in.varint(), in.varint(), in.varint(), in.varint());
  }

  static int tenant(ByteReader in) {
    return in.boundedVarint("tenant", Integer.MAX_VALUE);
  }

  static int shard(ByteReader in) {
    return in.boundedVarint("shard", Shards.MAX_SHARDS - 1);
  }

  private static byte[] bound(ByteReader in) {
    return in.bytes("key", Limits.MAX_KEY_BYTES + 1);
  }
}
