/** The job that replaces the cluster's secrets, and retires the nodes of expelled machines. */
package io.quorate.storage.control.job.secrets;
