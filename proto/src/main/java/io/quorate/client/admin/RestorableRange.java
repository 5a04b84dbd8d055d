package io.quorate.client.admin;

/** A period without gaps. If both ends are equal, it is one state, such as that of the backup. */
public record RestorableRange(
    @Schema(format = "date-time") String from,
    @Schema(format = "date-time") String to,
    @Schema("The backup from which a restore to these times starts") String backupId) {}
