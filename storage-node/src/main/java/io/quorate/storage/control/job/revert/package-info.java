/**
 * The job that reverts keys of a tenant. {@code Reverts} has its phases, and {@code GroupRevert}
 * the work of one group.
 */
package io.quorate.storage.control.job.revert;
