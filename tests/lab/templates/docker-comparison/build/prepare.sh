# Creates the files that Git cannot store, or that would confuse tools in the repository.
mkdir -p all/tree/private all/tree/empty exceptions/src/pkg own/dist
for file in all/tree/private/key all/tree/shared all/tree/run all/mounted exceptions/main.py exceptions/notes \
  exceptions/src/pkg/util.py own/dist/app.js own/debug.log; do echo first > $file; done
chmod 600 all/tree/private/key; chmod 750 all/tree/private all/tree/run; chmod 664 all/tree/shared
ln -s /usr/bin/python3 all/tree/absolute; ln -s ../../.. all/tree/above; ln -s shared all/tree/relative
tar czf all/archive.tgz --owner=7 --group=8 -C all mounted
echo A=1 > own/.env
printf '%s\n' '*' '!**/*.py' > exceptions/.dockerignore
echo dist > own/.dockerignore
printf '%s\n' '*.log' 'Own*' > own/Own.dockerignore
printf '%s\n' 'FROM base:1' 'COPY . /out' | tee exceptions/Dockerfile > own/Own
printf open-sesame > token
