/**
 * {@code epona certificate}: a test CA and the certificates that it issues. Entry type: {@link
 * io.epona.server.certificate.LocalCertificateAuthority}.
 */
package io.epona.server.certificate;
