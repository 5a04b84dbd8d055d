package io.quorate.model.scan;

import com.google.protobuf.ByteString;
import io.quorate.model.watch.Positions;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.rpc.Records;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.ScanResponse;
import java.util.List;
import java.util.Map;

/** Converts scan requests and rows from and to the messages of kv.proto. */
public final class ScanMessages {
  private ScanMessages() {}

  /** Validates and returns the range to scan. */
  public static ScanRange range(ScanRequest request) {
    byte[] start = request.getStart().toByteArray();
    byte[] end = request.getEnd().toByteArray();
    if (request.getPrefix().isEmpty()) {
      return new ScanRange(start, end, request.getKeysOnly(), request.getReverse());
    }
    if (start.length > 0 || end.length > 0) {
      throw QuorateException.invalid("give either a prefix, or start and end");
    }
    return ScanRange.ofPrefix(
        request.getPrefix().toByteArray(), request.getKeysOnly(), request.getReverse());
  }

  /** Whether the scan reads at a consistent cut; throws if it also allows stale reads. */
  public static boolean isSnapshot(ScanRequest request) {
    if (request.getSnapshot() && request.getStale()) {
      throw QuorateException.invalid("set either stale or snapshot");
    }
    return request.getSnapshot();
  }

  /** The maximum number of rows in the whole stream. */
  public static long limit(ScanRequest request) {
    return request.getLimit() == 0 ? Long.MAX_VALUE : Integer.toUnsignedLong(request.getLimit());
  }

  /** Adds what the first response of a stream says about the revisions that it reads. */
  public static void putRevisions(ScanResponse.Builder first, Map<String, Long> revisions) {
    first.putAllRevisions(revisions).setPosition(Positions.of(revisions).text());
  }

  /** Starts a response; the first one of a stream also needs the revisions. */
  public static ScanResponse.Builder response(List<Entry> rows, Folders folders) {
    ScanResponse.Builder response = ScanResponse.newBuilder();
    for (Entry row : rows) {
      byte[] folder = folders.of(row.key());
      if (folder == null) {
        response.addKvs(Records.message(row));
      } else {
        response.addFolders(ByteString.copyFrom(folder));
      }
    }
    return response;
  }
}
