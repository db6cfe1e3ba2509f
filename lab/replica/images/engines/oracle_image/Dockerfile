# A database server of the lab with Oracle's database in it: the Debian server that all engines share, and the published image's
# files, unchanged, below /oracle. What Oracle runs, runs there by chroot, as the image's own user; systemd, the cluster, the
# storage and Ansible are this server's.
# Context (made by lab/replica/images/engines/oracle.py): bin/, image.env (what the image declares)
ARG PUBLISHED
ARG BASE_IMAGE
FROM ${PUBLISHED} AS published
FROM ${BASE_IMAGE}
COPY --from=published / /oracle/
COPY bin image.env /usr/local/lib/lab-oracle/
RUN cd /usr/local/lib/lab-oracle && chmod 0755 -- * && ln -s expdp impdp && ./adopt
HEALTHCHECK NONE
CMD ["/sbin/init"]
