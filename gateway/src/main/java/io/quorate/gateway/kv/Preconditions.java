package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.http.Exchange;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonObject;
import java.util.regex.Pattern;

/**
 * Conditional requests (RFC 9110 §13). If-Modified-Since and If-Unmodified-Since are ignored, as
 * the RFC demands for resources without a modification date.
 */
final class Preconditions {
  private static final String IF_MATCH = "If-Match";
  private static final String IF_NONE_MATCH = "If-None-Match";
  private static final String FOREIGN_TAG =
      " has a tag that is not a revision; if a proxy rewrites the ETag, send only its number";

  /** A revision with a suffix, such as {@code "41-gzip"}. */
  private static final Pattern REWRITTEN_TAG = Pattern.compile("(^|[ ,/])\"[0-9]++[^\"]");

  /** The result of evaluating a GET's preconditions against an existing record. */
  enum Verdict {
    SEND,
    NOT_MODIFIED,
    FAILED
  }

  private Preconditions() {}

  /**
   * The condition of a write, which its group checks when it applies it.
   *
   * @throws QuorateException INVALID_ARGUMENT for forms that have no meaning for writes
   */
  static Condition ofWrite(MultiMap headers) {
    boolean match = headers.contains(HttpHeaders.IF_MATCH);
    boolean noneMatch = headers.contains(HttpHeaders.IF_NONE_MATCH);
    if (!match && !noneMatch) {
      return Condition.ALWAYS;
    }
    if (noneMatch
        && !EntityTags.parse(IF_NONE_MATCH, headers.getAll(HttpHeaders.IF_NONE_MATCH)).any()) {
      throw invalid("If-None-Match on a write can only be *");
    }
    if (!match) {
      return Condition.ABSENT;
    }
    EntityTags tags = EntityTags.parse(IF_MATCH, headers.getAll(HttpHeaders.IF_MATCH));
    // Both at once can't hold: the key would have to exist and to be absent.
    return noneMatch ? never() : ofIfMatch(tags);
  }

  static Verdict ofRead(MultiMap headers, long modRevision) {
    if (headers.contains(HttpHeaders.IF_MATCH)
        && !EntityTags.parse(IF_MATCH, headers.getAll(HttpHeaders.IF_MATCH))
            .matchesStrongly(modRevision)) {
      return Verdict.FAILED;
    }
    if (headers.contains(HttpHeaders.IF_NONE_MATCH)
        && EntityTags.parse(IF_NONE_MATCH, headers.getAll(HttpHeaders.IF_NONE_MATCH))
            .matchesWeakly(modRevision)) {
      return Verdict.NOT_MODIFIED;
    }
    return Verdict.SEND;
  }

  /**
   * Whether a key is still as the client of a long poll knows it. Without If-None-Match, or with
   * the tag 0, the client knows it as absent.
   *
   * @param modRevision 0 if the key is absent
   */
  static boolean isUnchanged(MultiMap headers, long modRevision) {
    if (modRevision != 0) {
      return ofRead(headers, modRevision) == Verdict.NOT_MODIFIED;
    }
    if (!headers.contains(HttpHeaders.IF_NONE_MATCH)) {
      return true;
    }
    EntityTags known = EntityTags.parse(IF_NONE_MATCH, headers.getAll(HttpHeaders.IF_NONE_MATCH));
    return !known.any() && known.matchesWeakly(0);
  }

  /** Rejects a read with malformed conditional headers before it is sent to a group. */
  static void checkRead(MultiMap headers) {
    ofRead(headers, EntityTags.NO_REVISION);
  }

  /**
   * Rejects a long poll whose tag a proxy has rewritten: it would return at once, and its client's
   * loop would spin. Other foreign tags are placeholders, which only a first poll sends.
   */
  static void checkPoll(MultiMap headers) {
    if (headers.getAll(IF_NONE_MATCH).stream().anyMatch(REWRITTEN_TAG.asPredicate())) {
      throw invalid(IF_NONE_MATCH, IF_NONE_MATCH + FOREIGN_TAG);
    }
  }

  private static boolean hasForeignTag(MultiMap headers, String name) {
    return headers.contains(name)
        && EntityTags.parse(name, headers.getAll(name)).tags().stream()
            .anyMatch(tag -> tag.revision() == EntityTags.NO_REVISION);
  }

  /** Responds that the precondition failed, with the key's current revision. */
  static void refuse(Exchange exchange, Outcome.ConditionFailed failed) {
    String ifMatch = exchange.request().getHeader(HttpHeaders.IF_MATCH);
    boolean hasWeakTag = ifMatch != null && ifMatch.contains("W/\"");
    exchange.problem(
        ErrorCode.PRECONDITION_FAILED,
        Refusals.of(failed).detail()
            + (hasWeakTag ? "; weak entity tags never match: send If-Match without W/" : "")
            + (hasForeignTag(exchange.request().headers(), IF_MATCH)
                ? "; " + IF_MATCH + FOREIGN_TAG
                : ""),
        new JsonObject().put("current_revision", failed.modRevision()));
  }

  /** A condition that never holds. It is still sent, because the reply has the current revision. */
  private static Condition never() {
    return new Condition.Revisions(new long[] {EntityTags.NO_REVISION});
  }

  private static Condition ofIfMatch(EntityTags tags) {
    if (tags.any()) {
      return Condition.EXISTS;
    }
    long[] revisions =
        tags.tags().stream()
            .filter(tag ->
                !tag.weak() && tag.revision() != 0 && tag.revision() != EntityTags.NO_REVISION)
            .mapToLong(EntityTags.Tag::revision)
            .toArray();
    if (revisions.length > Limits.MAX_CONDITION_REVISIONS) {
      throw invalid("If-Match can list at most " + Limits.MAX_CONDITION_REVISIONS + " entity tags");
    }
    return revisions.length == 0 ? never() : new Condition.Revisions(revisions);
  }
}
