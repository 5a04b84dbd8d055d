/** What the clients do when the response to a change is lost. */
package io.quorate.system.acceptance.resend;
