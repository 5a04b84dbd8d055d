/** A minimal certificate authority, for development and for clusters without their own PKI. */
package io.quorate.cli.certs;
