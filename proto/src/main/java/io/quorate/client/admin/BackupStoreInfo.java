package io.quorate.client.admin;

/** The directory or bucket that a cluster keeps its backups in. */
public record BackupStoreInfo(
    @Schema("The id in the store's marker file, which each node checks") String storeId,
    @Schema("As the leader of `meta` has configured it") String location) {}
