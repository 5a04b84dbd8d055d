package io.quorate.gateway.kv;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.problem.Problems;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult.TimedVersion;
import io.quorate.proto.op.ReadResult.VersionPage;
import io.quorate.proto.op.Refusals;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the versions and deletions of one key, newest first: those of the history window, and then
 * the older ones that a rule has kept. On its event loop only.
 */
record KeyHistory(Dispatcher dispatcher, int tenantId, byte[] key, long deadlineNanos) {
  static final int DEFAULT_LIMIT = 20;

  /** Returns the history of a key; throws if the key is invalid, or the caller may not read it. */
  static KeyHistory of(DataPlane plane, Principal caller, byte[] key, long deadlineNanos) {
    Authorizer.requireRead(caller, Keys.check(key));
    return new KeyHistory(plane.dispatcher(), caller.tenantId(), key, deadlineNanos);
  }

  /**
   * Where a page begins. Kept versions are counted, because restored ones have the revisions of
   * another history.
   *
   * @param upTo the highest revision to list; 0 at the start
   * @param kept how many of the kept versions below that were listed; -1 within the history window
   */
  record Token(long upTo, int kept) {
    static final Token START = new Token(0, -1);

    /** Revisions are JSON numbers, which are exact up to this. */
    static final long ANY_REVISION = 1L << 53;

    private static final Pattern FORM =
        Pattern.compile("([1-9][0-9]{0,17})|([0-9]{1,18})\\.([0-9]{1,3})");

    static Token parse(String text) {
      Matcher form = FORM.matcher(text);
      if (!form.matches()) {
        throw QuorateException.invalidField(
            "page_token", "is not a token of a key's history; start again without it");
      }
      return form.group(1) != null
          ? new Token(Long.parseLong(form.group(1)), -1)
          : new Token(Long.parseLong(form.group(2)), Integer.parseInt(form.group(3)));
    }

    String text() {
      return kept < 0 ? Long.toString(upTo) : upTo + "." + kept;
    }
  }

  /**
   * A page of the history.
   *
   * @param recent those within the history window
   * @param next null on the last page
   */
  record Page(List<TimedVersion> recent, List<TimedVersion> kept, @Nullable Token next) {
    long bytes() {
      return Stream.concat(recent.stream(), kept.stream())
          .mapToLong(version -> version.entry().bytes() + 128)
          .sum();
    }
  }

  /** Reads a page of at most {@code limit} versions and deletions. */
  Future<Page> page(Token from, int limit) {
    if (!dispatcher.routing().table().hasVersionReads()) {
      return Future.failedFuture(
          ErrorCode.UNAVAILABLE.error(
              "can't list the versions of a key until all nodes are upgraded; finish the upgrade"));
    }
    if (from.kept() >= 0) {
      return kept(List.of(), from, limit);
    }
    return read((shard, epoch) ->
            new ReadOperation.Versions(tenantId, shard, epoch, from.upTo(), limit, key))
        .compose(
            recent -> after(recent, from, limit),
            failure ->
                from.upTo() == 0 || Problems.codeOf(failure) != ErrorCode.REVISION_COMPACTED
                    ? Future.failedFuture(failure)
                    // The window has passed the token since the previous page.
                    : kept(List.of(), new Token(from.upTo(), 0), limit)
                        .compose(page ->
                            page.kept().isEmpty()
                                ? Future.failedFuture(failure)
                                : Future.succeededFuture(page)));
  }

  private Future<Page> after(VersionPage recent, Token from, int limit) {
    List<TimedVersion> versions = recent.versions();
    long upTo =
        versions.isEmpty()
            ? from.upTo()
            : versions.get(versions.size() - 1).entry().modRevision() - 1;
    if (recent.more()) {
      return Future.succeededFuture(new Page(versions, List.of(), new Token(upTo, -1)));
    }
    boolean isFirst = versions.isEmpty() && from.upTo() == 0;
    return kept(
        versions, new Token(isFirst ? Token.ANY_REVISION : upTo, 0), limit - versions.size());
  }

  private Future<Page> kept(List<TimedVersion> recent, Token from, int limit) {
    if (!dispatcher.routing().table().hasAuthors()) {
      return Future.succeededFuture(new Page(recent, List.of(), null));
    }
    return read((shard, epoch) ->
            new ReadOperation.KeptVersions(
                tenantId,
                shard,
                epoch,
                from.upTo() + 1,
                from.kept(),
                limit,
                key,
                dispatcher.routing().table().hasLastingUndo()))
        .map(page ->
            new Page(
                recent,
                page.versions(),
                page.more() ? new Token(from.upTo(), from.kept() + page.versions().size()) : null));
  }

  private Future<VersionPage> read(BiFunction<Integer, Long, ReadOperation> operation) {
    return dispatcher.retryStale(
        tenantId,
        deadlineNanos,
        () -> {
          int shard = dispatcher.routing().table().tenant(tenantId).shardOf(key);
          return dispatcher
              .read(tenantId, shard, epoch -> operation.apply(shard, epoch), deadlineNanos)
              .map(result -> Refusals.expect(VersionPage.class, result));
        });
  }
}
