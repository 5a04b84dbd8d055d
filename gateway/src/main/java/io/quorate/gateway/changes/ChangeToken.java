package io.quorate.gateway.changes;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.ChangeMark;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Where a page of changes begins. It needs no signature, because each page is authorized, and reads
 * only its own prefix.
 *
 * @param sinceMs is fixed by the first page, since an age would drift
 * @param revisions as in {@link ChangeSearch.Result}
 */
record ChangeToken(long sinceMs, ChangeMark after, Map<String, Long> revisions) {
  /** Identifies a listing, so that a token of another one is rejected. */
  static int fingerprint(int tenantId, byte[] prefix, boolean onlyDeletions) {
    return Objects.hash(tenantId, Arrays.hashCode(prefix), onlyDeletions);
  }

  String text(int fingerprint) {
    ByteWriter out = after.write(new ByteWriter(128).i32(fingerprint).varint(sinceMs));
    out.list(
        List.copyOf(revisions.entrySet()),
        (group, to) -> to.string(group.getKey()).varint(group.getValue()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
  }

  static ChangeToken parse(String text, int fingerprint) {
    try {
      ByteReader in = new ByteReader(Base64.getUrlDecoder().decode(text));
      if (in.i32() != fingerprint) {
        throw new MalformedException("another fingerprint");
      }
      ChangeToken token = new ChangeToken(in.varint(), ChangeMark.read(in), new HashMap<>());
      for (int left = in.boundedVarint("groups", in.remaining()); left > 0; left--) {
        token.revisions.put(in.string("group", 64), in.varint());
      }
      in.end();
      return token;
    } catch (IllegalArgumentException | MalformedException e) {
      throw ErrorCode.INVALID_ARGUMENT
          .error("invalid page_token: it is not of this list of changes; start again without it", e)
          .withField("page_token");
    }
  }
}
