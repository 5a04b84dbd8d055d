/**
 * Backups and the change archive: their formats in the backup store, and copying keys to and from
 * it. The jobs that call this code are in {@code storage.control.job.backup}.
 *
 * <p>The packages build on each other in this order: {@code files} has the backends, {@code store}
 * the backups in them, and {@code archive} the changes. {@code create} writes a backup, {@code
 * replay} finds the state of a time, and {@code restore} writes it to groups, through {@code rows}.
 * {@code check} tests files, {@code survey} finds what can be restored, and {@code transfer} turns
 * a backup into one file and back.
 *
 * <p>A <i>point</i> is a group's revision together with the id of the history that it belongs to. A
 * <i>cut</i> is a set of points that all groups had at one instant. In this example, a tenant has
 * keys in the groups g1 and g2, and {@code 100/A} is revision 100 of history A.
 *
 * <ol>
 *   <li><b>Backup.</b> At 10:00:00, the backup job takes the cut {@code g1=100/A, g2=40/B}. Each
 *       leader writes the tenant's keys at its point to one file ({@code BackupWriter}). Another
 *       node then looks for every file in the store. Only after that is the manifest written, and
 *       only a directory with a manifest is a backup ({@code BackupCompletion}).
 *   <li><b>Archive.</b> Each leader regularly writes its new changes as a {@code Segment}, whose
 *       name has the points at which it starts and ends ({@code ArchiveWriter}). So g1 writes
 *       {@code 90/A..130/A} and {@code 130/A..170/A}. The leader of {@code meta} keeps recording
 *       cuts, and archives them in the same way.
 *   <li><b>Restore to 10:00:30.</b> {@code PointInTime} finds the last archived cut at or before
 *       that time, for example {@code g1=150/A, g2=55/B} at 10:00:29.7. For g1, {@code
 *       SegmentChain} links the segments from the backup's point to the cut's point, and all of
 *       them are verified. {@code BackupReader} then writes the backup's keys and the changes 101
 *       to 150 into the new tenant. The job reports the cut's time as the time that it reached.
 *   <li><b>A second history.</b> Suppose that all disks are rolled back to revision 130 of g1. The
 *       group issues the revisions from 131 again, but under a new history id, and archives {@code
 *       130/A..160/C}. The segments now form a tree. A cut names either {@code 150/A} or {@code
 *       150/C}, and only one path leads to each, so a restore never mixes the branches.
 *   <li><b>A gap.</b> If {@code 90/A..130/A} is lost, no path leads from the backup to the cut. The
 *       restore fails with {@code archive_incomplete} before it writes a key.
 * </ol>
 */
package io.quorate.storage.background.backup;
