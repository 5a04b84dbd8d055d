/**
 * What the CLI and the servers share to join machines: tokens, signatures and the names of files.
 */
package io.quorate.model.machine;
