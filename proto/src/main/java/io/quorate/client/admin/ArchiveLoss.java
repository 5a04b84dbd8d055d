package io.quorate.client.admin;

/** A file of the archive that is damaged or missing, or whose key the nodes lack. */
public record ArchiveLoss(String problem, @Schema(format = "date-time") String foundAt) {}
