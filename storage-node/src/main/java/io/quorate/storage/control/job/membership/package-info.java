/**
 * The job that changes the members of groups, and the repairs that start it by themselves. The
 * package {@code control.controller} has an example.
 */
package io.quorate.storage.control.job.membership;
