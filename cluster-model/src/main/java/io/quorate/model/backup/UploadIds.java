package io.quorate.model.backup;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.secret.RandomBytes;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The ids of uploaded backups, such as {@code upload-20261231-5d41402abc4b}: the day of the upload
 * in UTC, and a random number. No backup that a job makes has this form.
 */
public final class UploadIds {
  private static final Pattern FORM = Pattern.compile("upload-(\\d{8})-[0-9a-f]{12}");

  private UploadIds() {}

  public static String next(Instant now) {
    return "upload-%s-%s"
        .formatted(
            DateTimeFormatter.BASIC_ISO_DATE.format(LocalDate.ofInstant(now, ZoneOffset.UTC)),
            HexFormat.of().formatHex(RandomBytes.of(6)));
  }

  /** The start of an upload's day in Unix milliseconds; empty for any other id. */
  public static OptionalLong dayMs(String backupId) {
    Matcher parts = FORM.matcher(backupId);
    if (!parts.matches()) {
      return OptionalLong.empty();
    }
    try {
      LocalDate day = LocalDate.parse(parts.group(1), DateTimeFormatter.BASIC_ISO_DATE);
      return OptionalLong.of(day.atStartOfDay(ZoneOffset.UTC).toInstant().toEpochMilli());
    } catch (DateTimeException noDay) {
      return OptionalLong.empty();
    }
  }

  /** An audit line of an upload. The gateway writes its start, and the node its result. */
  public static AuditEvent auditEvent(BeginTransferRequest upload, String result) {
    Actor actor = upload.getUpload().getActor();
    AuditEvent.Builder event =
        AuditEvent.newBuilder()
            .setActor(actor)
            .setAction("backup.upload")
            .setTarget("backup/" + upload.getBackupId())
            .setTenant(upload.getTenantId() == Principal.SYSTEM_TENANT_ID ? "" : actor.getTenant())
            .setResult(result);
    event.addDetailsBuilder().setName("bytes").setValue("" + upload.getUpload().getSizeBytes());
    return event.build();
  }
}
