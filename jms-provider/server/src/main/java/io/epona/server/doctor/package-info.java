/**
 * {@code epona doctor}: checks a broker's environment, whether or not the broker is running. Entry type: {@link
 * io.epona.server.doctor.DoctorCommand}.
 */
package io.epona.server.doctor;
