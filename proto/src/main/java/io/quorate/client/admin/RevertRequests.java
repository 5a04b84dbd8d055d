package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.time.TimeText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Requests that give keys of the caller's tenant their earlier versions, from the history or from
 * kept versions.
 */
@RequiredPermission(Permission.DATA_WRITE)
public interface RevertRequests {
  String BEFORE =
      "The state to return to: "
          + TimeText.FORMS
          + ", or a position such as g1:41,g2:17. The time of a change, or of a deletion in the audit log, means the state before it.";
  int MAX_BEFORE = 16_384;

  @RequiredPermission(Permission.DATA_READ)
  @AdminRoute(
      value = "POST /admin/v1/reverts:preview",
      summary = "List the keys that a revert would change",
      description =
          "A page can be empty and still have a `next_start`. Pass the first page's `position` as `before`"
              + " to further pages and to the revert, so that all mean the same state.")
  record PreviewRevert(
      @Schema(
              value = "Revert the keys with this prefix, which must not be empty",
              example = "\"users/\"")
          byte @Nullable [] prefix,
      @Schema("Revert this key instead") byte @Nullable [] key,
      @Schema(value = BEFORE, maxLength = MAX_BEFORE, example = "1s") String before,
      @Schema("Only bring back deleted keys, and change no key that exists") boolean onlyDeleted,
      @Schema("The `next_start` of the previous page") byte @Nullable [] start,
      @Schema(
              value = "The most keys to list; absent: 1,000. With 0, no keys are compared",
              maximum = 10_000)
          @Nullable Integer limit,
      @Schema(KeyMatch.PREFIXES) @Nullable List<byte[]> prefixes,
      @Schema(KeyMatch.PATTERNS) @Nullable List<byte[]> patterns,
      @Schema("Revert all keys of the tenant instead") @Nullable Boolean allKeys)
      implements AdminRequest<RevertPreview> {
    /** Creates a request for the keys that it names. */
    public PreviewRevert(
        byte @Nullable [] prefix,
        byte @Nullable [] key,
        String before,
        boolean onlyDeleted,
        byte @Nullable [] start,
        @Nullable Integer limit,
        @Nullable List<byte[]> prefixes,
        @Nullable List<byte[]> patterns) {
      this(prefix, key, before, onlyDeleted, start, limit, prefixes, patterns, null);
    }

    /** Creates a request for one prefix or key. */
    public PreviewRevert(
        byte @Nullable [] prefix,
        byte @Nullable [] key,
        String before,
        boolean onlyDeleted,
        byte @Nullable [] start,
        @Nullable Integer limit) {
      this(prefix, key, before, onlyDeleted, start, limit, null, null);
    }

    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  @AdminRoute(
      value = "POST /admin/v1/reverts",
      summary = "Start reverting keys to an earlier state",
      description =
          "The job holds the history that it needs, and checks the quota before it writes. It keeps every"
              + " later write and deletion of a client. The caller must be allowed to read and write the keys;"
              + " for a pattern, these are all keys that begin with its text before the first `*`."
              + " While it runs, a request for the same keys and state returns the same job.",
      status = 201)
  record StartRevert(
      @Schema(
              value = "Revert the keys with this prefix, which must not be empty",
              example = "\"users/\"")
          byte @Nullable [] prefix,
      @Schema("Revert this key instead") byte @Nullable [] key,
      @Schema(value = BEFORE, maxLength = MAX_BEFORE, example = "1s") String before,
      @Schema("Only bring back deleted keys, and change no key that exists") boolean onlyDeleted,
      @Schema("Skip the keys whose earlier state the kept versions don't show, instead of failing")
          @Nullable Boolean skipUndecided,
      @Schema(KeyMatch.PREFIXES) @Nullable List<byte[]> prefixes,
      @Schema(KeyMatch.PATTERNS) @Nullable List<byte[]> patterns,
      @Schema(
              "Don't pause the tenant. Its clients then see the keys change one by one, and a failure leaves a part")
          @Nullable Boolean online,
      @Schema(
              "Confirms that no controller manager of Kubernetes runs. It is needed if none holds a leader lease")
          @Nullable Boolean controllersStopped,
      @Schema("Revert all keys of the tenant instead") @Nullable Boolean allKeys)
      implements AdminRequest<RevertInfo> {
    /** Creates a request for the keys that it names. */
    public StartRevert(
        byte @Nullable [] prefix,
        byte @Nullable [] key,
        String before,
        boolean onlyDeleted,
        @Nullable Boolean skipUndecided,
        @Nullable List<byte[]> prefixes,
        @Nullable List<byte[]> patterns,
        @Nullable Boolean online,
        @Nullable Boolean controllersStopped) {
      this(
          prefix,
          key,
          before,
          onlyDeleted,
          skipUndecided,
          prefixes,
          patterns,
          online,
          controllersStopped,
          null);
    }

    /** Creates a request for one prefix or key. */
    public StartRevert(
        byte @Nullable [] prefix,
        byte @Nullable [] key,
        String before,
        boolean onlyDeleted,
        @Nullable Boolean skipUndecided) {
      this(prefix, key, before, onlyDeleted, skipUndecided, null, null);
    }

    /** Creates a request that may pause the tenant. */
    public StartRevert(
        byte @Nullable [] prefix,
        byte @Nullable [] key,
        String before,
        boolean onlyDeleted,
        @Nullable Boolean skipUndecided,
        @Nullable List<byte[]> prefixes,
        @Nullable List<byte[]> patterns) {
      this(prefix, key, before, onlyDeleted, skipUndecided, prefixes, patterns, null, null);
    }

    /** Creates a request that fails if a key is undecided. */
    public StartRevert(
        byte @Nullable [] prefix, byte @Nullable [] key, String before, boolean onlyDeleted) {
      this(prefix, key, before, onlyDeleted, null);
    }

    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  @AdminRoute(
      value = "GET /admin/v1/reverts",
      summary = "List the last reverts of keys that the caller may write, newest first")
  record ListReverts() implements AdminRequest<List<RevertInfo>> {}

  @AdminRoute(value = "GET /admin/v1/reverts/{job}", summary = "Show a revert")
  record GetRevert(@Schema(example = "1") String job) implements AdminRequest<RevertInfo> {}
}
