variable "name" {}
variable "pause" {}
variable "token" {
  sensitive = true
  default   = ""
}

resource "terraform_data" "zone" {
  input = "example.org"
}

resource "terraform_data" "record" {
  input            = "${var.name}.${terraform_data.zone.output}"
  triggers_replace = var.name
  provisioner "local-exec" {
    command = "sleep ${var.pause} && echo made ${self.input} >> /mnt/lab/world"
  }
  provisioner "local-exec" {
    when    = destroy
    command = "echo destroyed ${self.input} >> /mnt/lab/world"
  }
}

output "fqdn" { value = terraform_data.record.output }
output "token" {
  value     = var.token
  sensitive = true
}
