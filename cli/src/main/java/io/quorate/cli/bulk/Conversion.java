package io.quorate.cli.bulk;

import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.cli.output.Units;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.etcd.EtcdSnapshotReader;
import io.quorate.proto.etcd.InvalidSnapshotException;
import io.quorate.proto.op.Limits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts an export of etcd or Consul to NDJSON records in a temporary file. The records are used
 * only after the whole export has been checked, because the sign that an export is incomplete may
 * be its last byte. The same export always gives the same records, so an import can resume. Not
 * thread-safe.
 */
final class Conversion {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int MAX_NAMED_KEYS = 20;
  private static final int MAX_SHOWN_KEY_BYTES = 100;

  private final BulkInput input;
  private final Shell shell;
  private final FileChannel records;
  private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
  private long leased;
  private long flagged;
  private long oversized;
  private long revision;

  /**
   * NDJSON lines, which can be read until the input is closed, and what their conversion found.
   *
   * @param bytes 0 if unknown
   * @param revision that of an etcd snapshot; otherwise 0
   */
  record Records(
      InputStream lines,
      long bytes,
      long leased,
      long oversized,
      long flagsDropped,
      long revision) {
    /** Lines that need no conversion. */
    Records(InputStream lines, long bytes) {
      this(lines, bytes, 0, 0, 0, 0);
    }
  }

  private Conversion(BulkInput input, Shell shell) throws IOException {
    this.input = input;
    this.shell = shell;
    this.records = input.scratch().create();
  }

  /**
   * Converts the whole input, and reports what the records lack.
   *
   * @param requireFlags whether a JSON array is taken for Consul's only if its records have flags
   * @param leasedKeys gets the leases of a snapshot and their keys, which then have no lines
   */
  static Records of(
      BulkInput input,
      ConversionOptions options,
      boolean requireFlags,
      @Nullable LeasedKeys leasedKeys,
      Shell shell)
      throws IOException {
    Conversion conversion = new Conversion(input, shell);
    if (input.format() == InputFormat.ETCD_SNAPSHOT) {
      conversion.readSnapshot(leasedKeys);
    } else if (!requireFlags || !JsonRecords.isArray(input)) {
      JsonExport.read(input, options.allowEmptyValues, requireFlags, conversion::add);
    } else if (JsonRecords.read(input, false, false, conversion::addLine)) {
      shell.say(
          "warning: the values are imported as text; if they are base64, as in an export of Consul, use `quorate kv convert` first");
    }
    conversion.finish(options.skipOversized);
    return conversion.records();
  }

  /** Converts a map, or records whose values need not be strings. */
  static Records ofJson(BulkInput input, boolean isMap, boolean jsonValues, Shell shell)
      throws IOException {
    Conversion conversion = new Conversion(input, shell);
    boolean _ = JsonRecords.read(input, isMap, jsonValues, conversion::addLine);
    conversion.flush();
    return conversion.records();
  }

  /** Adds the live keys of a snapshot, the most recently written first. */
  private void readSnapshot(@Nullable LeasedKeys leasedKeys) throws IOException {
    try {
      EtcdSnapshotReader snapshot = EtcdSnapshotReader.open(input.file());
      revision = snapshot.revision();
      if (leasedKeys != null) {
        snapshot.forEachLease(leasedKeys::add);
      }
      SeenKeys seen = new SeenKeys(snapshot.versions(), input.scratch());
      snapshot.forEachVersion((version, isDeletion) -> {
        byte[] key = version.getKey().toByteArray();
        if (seen.add(key) && !isDeletion) {
          ForeignRecord record =
              new ForeignRecord(key, version.getValue().toByteArray(), version.getLease(), false);
          if (leasedKeys == null
              || isOversized(record)
              || !leasedKeys.add(record, version.getCreateRevision())) {
            add(record);
          }
        }
      });
    } catch (InvalidSnapshotException e) {
      throw CliException.error(String.valueOf(e.getMessage()));
    }
  }

  private void add(ForeignRecord record) throws IOException {
    if (input.format() == InputFormat.ETCD_SNAPSHOT && EtcdTenants.isCompactionKey(record.key())) {
      shell.say(
          "left out compact_rev_key, which holds a revision of the old store; Kubernetes writes it again");
      return;
    }
    if (isOversized(record)) {
      oversized++;
      if (oversized <= MAX_NAMED_KEYS) {
        shell.say(
            String.format(
                Locale.ROOT,
                "too large: key %s has %,d bytes, and its value %,d",
                shown(record.key()),
                record.key().length,
                record.value().length));
      }
      return;
    }
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("key", record.key());
    line.put("value", record.value());
    if (record.leaseId() != 0) {
      line.put("lease", Long.toString(record.leaseId()));
      leased++;
    }
    if (record.hasFlags()) {
      flagged++;
    }
    addLine(ApiJson.MAPPER.writeValueAsBytes(line));
  }

  private static boolean isOversized(ForeignRecord record) {
    return record.key().length > Limits.MAX_KEY_BYTES
        || record.value().length > Limits.MAX_VALUE_BYTES;
  }

  private void addLine(byte[] line) throws IOException {
    pending.write(line);
    pending.write('\n');
    if (pending.size() >= BUFFER_BYTES) {
      flush();
    }
  }

  private static String shown(byte[] key) throws IOException {
    return key.length <= MAX_SHOWN_KEY_BYTES
        ? ApiJson.MAPPER.writeValueAsString(key)
        : ApiJson.MAPPER.writeValueAsString(Arrays.copyOf(key, MAX_SHOWN_KEY_BYTES)) + "…";
  }

  private void flush() throws IOException {
    input.scratch().append(records, pending.toByteArray(), pending.size());
    pending.reset();
  }

  private void finish(boolean skipOversized) throws IOException {
    flush();
    String excess =
        String.format(
            Locale.ROOT,
            "%s above the limits of %,d bytes for a key and %,d for a value",
            Units.count(oversized, "key"),
            Limits.MAX_KEY_BYTES,
            Limits.MAX_VALUE_BYTES);
    if (oversized > 0 && !skipOversized) {
      throw CliException.error(
          "%s has %s, so nothing was written; --skip-oversized leaves them out"
              .formatted(input.name(), excess));
    }
    if (oversized > 0) {
      shell.say("warning: left out " + excess);
    }
    if (flagged > 0) {
      shell.say(
          "warning: left out the Consul flags of %s; the values are kept"
              .formatted(Units.count(flagged, "key")));
    }
  }

  private Records records() throws IOException {
    return new Records(
        Channels.newInputStream(records.position(0)),
        records.size(),
        leased,
        oversized,
        flagged,
        revision);
  }
}
