# Lets the console at /actuator/syncconsole show values, take actions and download backups. It also opens syncraft:
#   --spring.profiles.active=operator
# The sample has no login, so this profile accepts connections only from this machine. A real application uses Spring Security.
server:
  address: localhost

management:
  endpoint:
    syncadmin:
      access: unrestricted
      show-values: always
    syncconfig:
      access: unrestricted
      show-values: always
    syncbackup:
      access: unrestricted
    syncraft:
      access: unrestricted
